package dev.pharos.server.api.console.cluster;

import static java.util.Objects.requireNonNull;

import java.util.List;

/**
 * What a member reports about itself to the consoles of the others. It travels as JSON with these names, so new
 * versions may only add components.
 *
 * @param timeMillis the member's clock when it made the report
 * @param traffic oldest first
 * @param hasOpenPeerPort whether authentication is enabled, but peers need no certificate
 */
public record MemberReport(
        String version,
        long timeMillis,
        long committedIndex,
        long appliedIndex,
        Storage storage,
        List<Certificate> certificates,
        List<TrafficSample> traffic,
        boolean hasOpenPeerPort) {
    /** The size of the store, and the space on the disk with the data directory, in bytes; 0 if unknown. */
    public record Storage(long size, long sizeInUse, long quota, long diskFree, long diskTotal) {}

    /**
     * The certificate of a file that expires first.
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
        certificates = List.copyOf(certificates);
        traffic = List.copyOf(traffic);
    }
}
