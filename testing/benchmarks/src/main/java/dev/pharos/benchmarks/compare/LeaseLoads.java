package dev.pharos.benchmarks.compare;

import dev.pharos.benchmarks.load.ClosedLoop;
import dev.pharos.benchmarks.load.Connections;
import dev.pharos.benchmarks.load.LeaseExpiryLoad;
import dev.pharos.benchmarks.load.LoadLength;
import dev.pharos.benchmarks.load.Requests;
import dev.pharos.benchmarks.load.StreamLoop;
import dev.pharos.benchmarks.load.Traffic;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;

/** Lease loads: granting, renewing, and many leases that expire at the same time. */
final class LeaseLoads {
    /** Lets the server choose the lease ID. */
    private static final long ANY_ID = 0;

    private static final long FIRST_ID = 1_000_000_000L;
    private static final long FIRST_CROWD_ID = 2_000_000_000L;
    private static final int RENEWED = 1_000;
    private static final int OUTSTANDING = 256;
    private static final long LONG_SECONDS = 36_000;

    private LeaseLoads() {}

    private static Traffic grants(long firstId) {
        return Traffic.of(
                LeaseGrpc.getLeaseGrantMethod(),
                n -> Requests.grant(firstId == ANY_ID ? ANY_ID : firstId + n, LONG_SECONDS));
    }

    static void grant(LoadRun run) throws InterruptedException {
        try (Connections connections = run.connect(16)) {
            Traffic traffic = grants(ANY_ID);
            MeasuredResult measuredResult =
                    run.meterWarm(length -> ClosedLoop.run(connections, traffic, OUTSTANDING, length));
            run.add(Row.GRANT_CPU, measuredResult.serverMicros());
            run.add(Row.GRANT, measuredResult.load().perSecond());
        }
    }

    static void renew(LoadRun run) throws InterruptedException {
        Traffic traffic =
                Traffic.of(LeaseGrpc.getLeaseKeepAliveMethod(), n -> Requests.keepAlive(FIRST_ID + n % RENEWED));
        try (Connections connections = run.connect(16)) {
            ClosedLoop.run(connections, grants(FIRST_ID), OUTSTANDING, LoadLength.requests(RENEWED))
                    .verified();
            MeasuredResult each = run.meterWarm(length -> ClosedLoop.run(connections, traffic, OUTSTANDING, length));
            run.add(Row.RENEW_CPU, each.serverMicros());
            run.add(Row.RENEW, each.load().perSecond());
            MeasuredResult open = run.meterWarm(length -> StreamLoop.run(connections, traffic, OUTSTANDING, length));
            run.add(Row.RENEW_OPEN_CPU, open.serverMicros());
        }
    }

    static void expire(LoadRun run) throws InterruptedException {
        Scale scale = run.scale();
        try (Connections connections = run.connect(16)) {
            LeaseExpiryLoad.Expiry expiry =
                    new LeaseExpiryLoad(connections, scale.leases(), scale.leaseSeconds(), FIRST_CROWD_ID).run();
            run.add(Row.EXPIRY, expiry.secondsAfterDeadline());
            run.add(Row.EXPIRY_BEFORE, expiry.before().max() / 1e6);
            run.add(Row.EXPIRY_STALL, expiry.probes().max() / 1e6);
            run.add(Row.EXPIRY_STALL_P99, expiry.probes().percentile(0.99) / 1e6);
        }
    }
}
