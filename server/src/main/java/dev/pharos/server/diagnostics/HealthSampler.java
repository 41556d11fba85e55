package dev.pharos.server.diagnostics;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.QuotaEnforcer;
import dev.pharos.raft.core.RaftStatus;
import dev.pharos.server.diagnostics.MemberReport.Health;
import dev.pharos.server.diagnostics.MemberReport.Progress;
import dev.pharos.server.diagnostics.MemberReport.Totals;
import dev.pharos.server.observation.metrics.Histogram;
import dev.pharos.server.observation.metrics.ServerMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Turns this member's metrics into figures of the last minute, and keeps the time of its last backup over restarts.
 * Not thread-safe.
 */
final class HealthSampler {
    private static final System.Logger LOG = System.getLogger(HealthSampler.class.getName());

    /** A minute, at one sample in five seconds. */
    private static final int PERIODS = 12;

    private static final int STALL_PERIODS = 3;

    private final MemberContext member;
    private final ServerMetrics metrics;
    private final QuotaEnforcer quota;
    private final Path backupFile;
    private final Deque<Totals> totals = new ArrayDeque<>();
    private final Deque<Progress> progress = new ArrayDeque<>();
    private final RecentDurations syncs = new RecentDurations();
    private final Map<String, RecentDurations> roundTrips = new HashMap<>();
    private long savedBackupSeconds;

    HealthSampler(MemberContext member, ServerMetrics metrics, QuotaEnforcer quota, Path backupFile) {
        this.member = member;
        this.metrics = metrics;
        this.quota = quota;
        this.backupFile = backupFile;
        try {
            savedBackupSeconds = Long.parseLong(Files.readString(backupFile).strip());
        } catch (IOException | NumberFormatException none) {
            savedBackupSeconds = 0;
        }
        metrics.disk().lastBackup.set(savedBackupSeconds);
    }

    /** Restarts the one-minute window, so that it does not include the replay of the log. */
    void reset() {
        totals.clear();
        progress.clear();
    }

    Health sample(boolean hasOldData) {
        totals.add(new Totals(
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime()),
                member.store().usedBytes(),
                member.store().revision(),
                metrics.watches().events.value(),
                metrics.security().rejections.value()));
        if (totals.size() > PERIODS + 1) {
            totals.remove();
        }
        return new Health(
                Math.round(100 * quota.memoryUsage()),
                syncs.sample(metrics.disk().logSync),
                sampleRoundTrips(),
                totals.getLast().since(totals.getFirst()),
                member.applied().leases().countWithoutKeys(),
                metrics.connections().from("clients").open().value(),
                TimeUnit.SECONDS.toMillis(saveBackupTime()),
                metrics.disk().restorableUntil.value() == 0
                        ? null
                        : new MemberReport.BackupProgress(
                                TimeUnit.SECONDS.toMillis(
                                        metrics.disk().restorableUntil.value()),
                                metrics.disk().backupEncrypted.value() == 1),
                hasOldData,
                sampleProgress());
    }

    private Progress sampleProgress() {
        if (isReceivingSnapshot()) {
            progress.clear();
        }
        RaftStatus raft = member.status();
        long failed = metrics.raft().proposalsFailed.value();
        progress.add(new Progress(raft.committed(), raft.applied(), failed));
        if (progress.size() <= STALL_PERIODS) {
            return new Progress(0, -1, 0);
        }
        Progress earlier = progress.remove();
        return new Progress(earlier.committedIndex(), earlier.appliedIndex(), failed - earlier.failedProposals());
    }

    private boolean isReceivingSnapshot() {
        long leader = member.status().leader();
        return metrics.raft().snapshotApplyInProgress.value() > 0
                || (leader != 0
                        && leader != member.memberId()
                        && metrics.network().snapshotsFrom(leader).inflight().value() > 0);
    }

    private Map<String, Long> sampleRoundTrips() {
        Map<String, Long> millis = new HashMap<>();
        for (ClusterMember peer : member.applied().cluster().state().sorted()) {
            if (peer.id() != member.memberId()) {
                RecentDurations recent = roundTrips.computeIfAbsent(peer.hexId(), first -> new RecentDurations());
                millis.put(
                        peer.hexId(),
                        recent.sample(metrics.network().peer(peer.id()).roundTrip()));
            }
        }
        roundTrips.keySet().retainAll(millis.keySet());
        return millis;
    }

    private long saveBackupTime() {
        long seconds = metrics.disk().lastBackup.value();
        if (seconds != savedBackupSeconds) {
            savedBackupSeconds = seconds;
            try {
                Files.writeString(backupFile, seconds + "\n");
            } catch (IOException failure) {
                LOG.log(System.Logger.Level.WARNING, "cannot save the time of the last backup: " + failure);
            }
        }
        return seconds;
    }

    /** The means of a histogram of seconds in the last periods. */
    private static final class RecentDurations {
        /** NaN for a period without values. */
        private final Deque<Double> means = new ArrayDeque<>();

        private double lastSum;
        private long lastCount;

        /** Returns the median of the means in milliseconds, which ignores a single spike; 0 if there are few. */
        long sample(Histogram histogram) {
            long count = histogram.count();
            double sum = histogram.sum();
            means.add(count == lastCount ? Double.NaN : (sum - lastSum) / (double) (count - lastCount));
            lastCount = count;
            lastSum = sum;
            if (means.size() > PERIODS) {
                means.remove();
            }
            List<Double> known =
                    means.stream().filter(mean -> !mean.isNaN()).sorted().toList();
            return known.size() < 3 ? 0 : Math.round(1000 * known.get((known.size() - 1) / 2));
        }
    }
}
