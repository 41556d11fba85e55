package dev.pharos.server;

import dev.pharos.kvstore.activestore.ActiveStore;
import dev.pharos.kvstore.apply.ApplyListener;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.ChangeBatchListener;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.server.api.console.cluster.DeletionLog;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.observation.metrics.ServerMetrics;
import dev.pharos.server.process.WaitingCalls;
import dev.pharos.server.process.telemetry.RegistryMetricsRecorder;

/** What follows the changes of the store. It must exist before the first entry is applied. */
record StoreObservers(
        WaitingCalls waiting, TenantQuotas quotas, DeletionLog deletions, RegistryMetricsRecorder registry)
        implements ChangeBatchListener {
    static StoreObservers of(ActiveStore store, WaitingCalls waiting, ServerMetrics metrics, ServerOptions options) {
        DeletionLog deletions = new DeletionLog();
        return new StoreObservers(
                waiting,
                new TenantQuotas(store::replicatedState, System::nanoTime),
                deletions,
                new RegistryMetricsRecorder(
                        metrics, deletions, options.service().http().registries()));
    }

    /** Returns a listener that also tells these observers of each command. */
    ApplyListener after(ApplyListener first, long startRevision) {
        return first.andThen(deletions.observer(startRevision)).andThen(quotas::onApplied);
    }

    @Override
    public void published(ChangeBatch batch) {
        waiting.published(batch);
        quotas.published(batch);
        registry.published(batch);
    }

    @Override
    public void restored(long revision) {
        waiting.restored(revision);
        quotas.restored(revision);
    }
}
