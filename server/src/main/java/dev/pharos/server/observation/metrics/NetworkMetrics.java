package dev.pharos.server.observation.metrics;

import dev.pharos.server.observation.metrics.Histogram.Buckets;

/** Metrics of the traffic between members. The labels are member IDs in hexadecimal. */
public final class NetworkMetrics extends MetricRegistry {
    private final LabelledMetric<Counter> sentBytes =
            counters("etcd_network_peer_sent_bytes_total", "Bytes sent to a member.", "To");
    private final LabelledMetric<Counter> sentFailures =
            counters("etcd_network_peer_sent_failures_total", "Failures to send to a member.", "To");
    private final LabelledMetric<Counter> receivedBytes =
            counters("etcd_network_peer_received_bytes_total", "Bytes received from a member.", "From");
    private final LabelledMetric<Counter> receivedFailures =
            counters("etcd_network_peer_received_failures_total", "Failures to receive from a member.", "From");
    private final LabelledMetric<Histogram> roundTrips = histograms(
            "etcd_network_peer_round_trip_time_seconds",
            "Round-trip time of probes to a member.",
            Buckets.exponential(0.0001, 2, 16),
            "To");
    private final LabelledMetric<Gauge> known = gauges(
            "etcd_network_known_peers",
            "1 for each member, including this member; 0 for removed members.",
            "Local",
            "Remote");
    private final LabelledMetric<Gauge> active =
            gauges("etcd_network_active_peers", "1 for each connected member.", "Local", "Remote");
    private final LabelledMetric<Counter> disconnected =
            counters("etcd_network_disconnected_peers_total", "Lost connections to a member.", "Local", "Remote");
    private final Direction sending = new Direction("send", "To");
    private final Direction receiving = new Direction("receive", "From");

    /** Returns the series of one peer, and creates those that don't exist yet. */
    public Peer peer(long member) {
        String id = Long.toHexString(member);
        return new Peer(
                sentBytes.with(id),
                sentFailures.with(id),
                receivedBytes.with(id),
                receivedFailures.with(id),
                roundTrips.with(id));
    }

    /** Counts data from an address that was unreadable or didn't belong to a member. */
    public void receiveFailed(String address) {
        receivedFailures.with(address).increment();
    }

    /** The series of snapshots sent to a member. */
    public SnapshotTransfers snapshotsTo(long member) {
        return sending.with(Long.toHexString(member));
    }

    /** The series of snapshots received from a member. */
    public SnapshotTransfers snapshotsFrom(long member) {
        return receiving.with(Long.toHexString(member));
    }

    /** Records that {@code remote}, which may be the local member, belongs to the cluster. */
    public void memberAdded(long local, long remote) {
        known.with(Long.toHexString(local), Long.toHexString(remote)).set(1);
    }

    /** Records that {@code remote} was removed from the cluster. */
    public void memberRemoved(long local, long remote) {
        known.with(Long.toHexString(local), Long.toHexString(remote)).set(0);
    }

    public void connected(long local, long remote) {
        active.with(Long.toHexString(local), Long.toHexString(remote)).set(1);
    }

    /** Records the loss of a connection. */
    public void disconnected(long local, long remote) {
        active.with(Long.toHexString(local), Long.toHexString(remote)).set(0);
        disconnected.with(Long.toHexString(local), Long.toHexString(remote)).increment();
    }

    /** The series of one peer. Round trips are in seconds. */
    public record Peer(
            Counter sentBytes,
            Counter sentFailures,
            Counter receivedBytes,
            Counter receivedFailures,
            Histogram roundTrip) {}

    /** Snapshot transfers: running, succeeded and failed ones, and their duration in seconds. */
    public record SnapshotTransfers(Gauge inflight, Counter successes, Counter failures, Histogram duration) {}

    private final class Direction {
        private final LabelledMetric<Gauge> inflights;
        private final LabelledMetric<Counter> successes;
        private final LabelledMetric<Counter> failures;
        private final LabelledMetric<Histogram> durations;

        Direction(String verb, String label) {
            String prefix = "etcd_network_snapshot_" + verb;
            inflights = gauges(prefix + "_inflights_total", "Snapshot transfers in progress.", label);
            successes = counters(prefix + "_success", "Successful snapshot transfers.", label);
            failures = counters(prefix + "_failures", "Failed snapshot transfers.", label);
            durations = histograms(
                    prefix + "_total_duration_seconds", "Duration of snapshot transfers.", TRANSFER_BUCKETS, label);
        }

        SnapshotTransfers with(String member) {
            return new SnapshotTransfers(
                    inflights.with(member), successes.with(member), failures.with(member), durations.with(member));
        }
    }
}
