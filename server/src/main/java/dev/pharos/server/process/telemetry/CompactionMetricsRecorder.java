package dev.pharos.server.process.telemetry;

import dev.pharos.kvstore.mvcc.CompactionListener;
import dev.pharos.server.observation.metrics.MvccMetrics;
import java.util.concurrent.TimeUnit;

/** Records metrics of compactions. */
final class CompactionMetricsRecorder implements CompactionListener {
    private final MvccMetrics metrics;

    CompactionMetricsRecorder(MvccMetrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public void batch(long nanos, long removedRevisions) {
        metrics.compactionPause.observeNanosAsMillis(nanos);
        metrics.compactedRevisions.add(removedRevisions);
    }

    @Override
    public void index(long nanos) {
        metrics.indexCompactionPause.observeNanosAsMillis(nanos);
    }

    @Override
    public void finished(long nanos) {
        metrics.compactionTotal.observeNanosAsMillis(nanos);
        metrics.lastCompaction.set(TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis()));
    }
}
