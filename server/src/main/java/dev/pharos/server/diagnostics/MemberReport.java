package dev.pharos.server.diagnostics;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a member reports about itself to the consoles of the others. It is sent as JSON with these names, so new
 * versions may only add components.
 *
 * @param timeMillis the member's clock when it made the report
 * @param traffic oldest first
 * @param shortHistory null unless the member has had to keep less than an hour of history
 */
public record MemberReport(
        String version,
        long timeMillis,
        long committedIndex,
        long appliedIndex,
        Storage storage,
        List<Certificate> certificates,
        List<TrafficSample> traffic,
        Health health,
        Settings settings,
        @Nullable ShortHistory shortHistory) {

    /** How far back the history reaches since the member has shortened it, and the heaviest writer at that time. */
    record ShortHistory(long seconds, String writer) {}

    /**
     * The recent health of the member.
     *
     * @param memoryPercent the heap used by keys and leases, in percent of their limit
     * @param syncMillis the typical duration of a log write in the last minute; 0 if there were too few writes
     * @param roundTripMillis the typical round-trip times to the other members, by their ids in hexadecimal
     * @param backupMillis when it last sent a backup; 0 if it never has
     * @param continuousBackup null if no continuous backup has reported to it since its start
     * @param hasOldData whether it has data that is old enough to need a backup
     */
    record Health(
            long memoryPercent,
            long syncMillis,
            Map<String, Long> roundTripMillis,
            Totals lastMinute,
            long leasesWithoutKeys,
            long connections,
            long backupMillis,
            @Nullable BackupProgress continuousBackup,
            boolean hasOldData,
            Progress earlier) {
        Health {
            roundTripMillis = Map.copyOf(roundTripMillis);
            requireNonNull(lastMinute);
            requireNonNull(earlier);
        }
    }

    /**
     * The progress of the member as of 15 seconds ago.
     *
     * @param appliedIndex -1 if it has started or received a snapshot since
     * @param failedProposals since then
     */
    record Progress(long committedIndex, long appliedIndex, long failedProposals) {}

    /** The latest time that a continuous backup can restore. */
    record BackupProgress(long restorableMillis, boolean isEncrypted) {}

    /** Totals over a period: growth of the store, events that were sent, and rejected calls. */
    record Totals(long seconds, long grownBytes, long revisions, long events, long rejections) {
        Totals since(Totals start) {
            return new Totals(
                    seconds - start.seconds,
                    grownBytes - start.grownBytes,
                    revisions - start.revisions,
                    events - start.events,
                    rejections - start.rejections);
        }
    }

    /**
     * The settings that may be unsafe, and others that a bug report needs. None is secret.
     *
     * @param hasOpenPeerPort whether peers need no certificate
     * @param openUrls where other machines can connect as clients without a certificate
     * @param plaintextUrls the client URLs without TLS that other machines can reach
     * @param unmet the codes of the production requirements that the options do not meet
     */
    record Settings(
            boolean hasOpenPeerPort,
            List<String> openUrls,
            List<String> plaintextUrls,
            List<String> unsafeFlags,
            List<String> others,
            List<String> unmet,
            long heapBytes) {
        Settings {
            openUrls = List.copyOf(openUrls);
            plaintextUrls = List.copyOf(plaintextUrls);
            unsafeFlags = List.copyOf(unsafeFlags);
            // Earlier versions do not send it.
            unmet = Objects.requireNonNullElse(unmet, List.of());
        }
    }

    /** The size of the store, and the space on the disk with the data directory, in bytes; 0 if unknown. */
    public record Storage(long size, long sizeInUse, long quota, long diskFree, long diskTotal) {}

    /**
     * The certificate that expires first among those in one file.
     *
     * @param use such as {@code server for clients}
     */
    public record Certificate(String use, String subject, long expiresMillis) {
        public Certificate {
            requireNonNull(use);
            requireNonNull(subject);
        }
    }

    /** The requests for keys and leases in the period that ended at this time. */
    public record TrafficSample(long timeMillis, double requestsPerSecond, long medianMicros, long p99Micros) {}

    public MemberReport {
        requireNonNull(version);
        requireNonNull(storage);
        requireNonNull(health);
        requireNonNull(settings);
        certificates = List.copyOf(certificates);
        traffic = List.copyOf(traffic);
    }
}
