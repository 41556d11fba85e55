package dev.pharos.server.process.telemetry;

import dev.pharos.kvstore.operations.OperationListener;
import dev.pharos.server.observation.metrics.RequestMetrics.Times;
import dev.pharos.server.observation.metrics.ServerMetrics;
import java.time.Instant;

/** Records metrics of operations that don't go through the log, such as reads. Thread-safe. */
public final class OperationMetricsRecorder implements OperationListener {
    private final ServerMetrics metrics;
    private final Times rangeReads;
    private final Times rangeRequests;
    private final Times readOnlyTxns;

    public OperationMetricsRecorder(ServerMetrics metrics) {
        this.metrics = metrics;
        this.rangeReads = metrics.requests().rangeTimes();
        this.rangeRequests = metrics.requests().requestTimes("Range");
        this.readOnlyTxns = metrics.requests().requestTimes("ReadonlyTxn");
    }

    @Override
    public void viewOpened() {
        metrics.mvcc().ranges.increment();
    }

    @Override
    public void readSucceeded(Read read, long nanos) {
        if (read == Read.RANGE) {
            rangeReads.success().observeNanosAsSeconds(nanos);
        }
        requests(read).success().observeNanosAsSeconds(nanos);
    }

    @Override
    public void readFailed(Read read, long nanos) {
        if (read == Read.RANGE) {
            rangeReads.failure().observeNanosAsSeconds(nanos);
        }
        requests(read).failure().observeNanosAsSeconds(nanos);
    }

    private Times requests(Read read) {
        return read == Read.RANGE ? rangeRequests : readOnlyTxns;
    }

    @Override
    public void writeDelayed() {
        metrics.serverInfo().delayedWrites.increment();
    }

    @Override
    public void leaseRenewed() {
        metrics.leases().renewed.increment();
    }

    @Override
    public void leaseExpired() {
        metrics.leases().expired.increment();
    }

    @Override
    public void learnerPromoted() {
        metrics.raft().learnerPromoteSuccesses.increment();
    }

    @Override
    public void promotionRejected(String reason) {
        metrics.raft().learnerPromoteFailures.with(reason).increment();
    }

    @Override
    public void storeHashed(long nanos) {
        metrics.mvcc().hashDuration.observeNanosAsSeconds(nanos);
    }

    @Override
    public void hashedRevision(long nanos) {
        metrics.mvcc().hashRevDuration.observeNanosAsSeconds(nanos);
    }

    @Override
    public void defragmentationStarted() {
        metrics.disk().defragInflight.set(1);
    }

    @Override
    public void defragmentationEnded(long nanos) {
        metrics.disk().defragInflight.set(0);
        metrics.disk().defrag.observeNanosAsSeconds(nanos);
    }

    @Override
    public void snapshotSent(long nanos) {
        metrics.disk().snapshot.observeNanosAsSeconds(nanos);
        metrics.disk().lastBackup.set(Instant.now().getEpochSecond());
    }
}
