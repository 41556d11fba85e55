package dev.pharos.benchmarks.load;

import com.google.protobuf.ByteString;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import java.util.concurrent.TimeUnit;

/**
 * Measures many leases, each with a key, that expire at the same time. Puts at a steady rate detect pauses of the
 * server. After all leases are granted, each is renewed once, so that their deadlines are as close together as the
 * server can renew them.
 */
public final class LeaseExpiryLoad {
    private static final String PREFIX = "lease/";
    private static final ByteString PROBE = ByteString.copyFromUtf8("probe");
    private static final int OUTSTANDING = 256;
    private static final double PROBES_PER_SECOND = 100;
    private static final long LONGEST_SECONDS = 400;

    private final Connections connections;
    private final int leases;
    private final long ttlSeconds;
    private final long firstId;

    public LeaseExpiryLoad(Connections connections, int leases, long ttlSeconds, long firstId) {
        this.connections = connections;
        this.leases = leases;
        this.ttlSeconds = ttlSeconds;
        this.firstId = firstId;
    }

    /** Grants the leases, attaches the keys, renews the leases and waits until the last key is deleted. */
    public Expiry run() throws InterruptedException {
        LoadLength once = LoadLength.requests(leases);
        ClosedLoop.run(connections, grants(), OUTSTANDING, once).verified();
        ByteString value = Requests.value(16);
        Traffic puts = Traffic.of(KVGrpc.getPutMethod(), n -> Requests.put(key(n), value, firstId + n));
        ClosedLoop.run(connections, puts, OUTSTANDING, once).verified();
        try (WatchLoad deletions = WatchLoad.open(connections, deletionsOfAll(), 1, 1)) {
            long firstDue = System.nanoTime() + TimeUnit.SECONDS.toNanos(ttlSeconds);
            ClosedLoop.run(connections, renewals(), OUTSTANDING, once).verified();
            long due = System.nanoTime() + TimeUnit.SECONDS.toNanos(ttlSeconds);
            Latencies before = probeUntil(firstDue - TimeUnit.SECONDS.toNanos(1));
            Latencies probes = probeUntilGone(deletions, due);
            double seconds = Math.max(0, (deletions.lastEvent() - due) / 1e9);
            return new Expiry(deletions.events(), seconds, before, probes);
        }
    }

    private Traffic grants() {
        return Traffic.of(LeaseGrpc.getLeaseGrantMethod(), n -> Requests.grant(firstId + n, ttlSeconds));
    }

    private Traffic renewals() {
        return Traffic.of(LeaseGrpc.getLeaseKeepAliveMethod(), n -> Requests.keepAlive(firstId + n));
    }

    /** Measures the latencies of puts before the leases expire. */
    private Latencies probeUntil(long end) throws InterruptedException {
        Latencies latencies = new Latencies();
        while (System.nanoTime() - end < 0) {
            latencies.addAll(probeForASecond());
        }
        return latencies;
    }

    private Latencies probeForASecond() throws InterruptedException {
        Traffic probe = Traffic.of(KVGrpc.getPutMethod(), n -> Requests.stampedPut(PROBE, Long.BYTES));
        return OpenLoop.run(connections, probe, PROBES_PER_SECOND, LoadLength.seconds(1))
                .verified()
                .latencies();
    }

    private Latencies probeUntilGone(WatchLoad deletions, long due) throws InterruptedException {
        Latencies latencies = new Latencies();
        while (deletions.events() < leases) {
            if (System.nanoTime() - due > TimeUnit.SECONDS.toNanos(LONGEST_SECONDS)) {
                throw new LoadException(leases - deletions.events() + " leases did not expire", null);
            }
            latencies.addAll(probeForASecond());
        }
        return latencies;
    }

    private static ByteString key(long number) {
        return ByteString.copyFromUtf8(PREFIX).concat(Requests.key(number, 10));
    }

    private static WatchCreateRequest deletionsOfAll() {
        RangeRequest.Builder range = Requests.withPrefix(PREFIX);
        return WatchCreateRequest.newBuilder()
                .setKey(range.getKey())
                .setRangeEnd(range.getRangeEnd())
                .addFilters(WatchCreateRequest.FilterType.NOPUT)
                .build();
    }

    /**
     * The result: the number of deleted keys, the time from the last deadline to the last deletion, and the latencies
     * of puts before the first deadline and after it.
     */
    public record Expiry(long deleted, double secondsAfterDeadline, Latencies before, Latencies probes) {}
}
