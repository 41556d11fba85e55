package dev.pharos.server;

import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.kvstore.activestore.ActiveStore;
import dev.pharos.kvstore.apply.ApplyListener;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.ChangeBatch.ChangeBatchListener;
import dev.pharos.kvstore.operations.CounterSequencer;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.statemachine.AppendListener;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.diagnostics.ServiceEventRecorder;
import dev.pharos.server.diagnostics.ServiceJournal;
import dev.pharos.server.observation.metrics.ServerMetrics;
import dev.pharos.server.process.GrpcServiceSet.WaitingCalls;
import dev.pharos.server.process.telemetry.RegistryMetricsRecorder;
import java.util.List;

/** The observers of changes to the log and the store. They must exist before the first entry is applied. */
record StoreObservers(
        WaitingCalls waiting,
        TenantQuotas quotas,
        ServiceEventRecorder events,
        RegistryMetricsRecorder registry,
        CounterSequencer counters)
        implements ChangeBatchListener, AppendListener {
    static StoreObservers of(
            ActiveStore store,
            WaitingCalls waiting,
            ServerMetrics metrics,
            ServerOptions options,
            ServiceJournal journal) {
        List<DiscoveryKeys> registries = options.service().http().registries();
        RegistryMetricsRecorder registry = new RegistryMetricsRecorder(metrics, journal, registries);
        return new StoreObservers(
                waiting,
                new TenantQuotas(store::replicatedState, System::nanoTime),
                new ServiceEventRecorder(journal, registries, store.history().revision(), registry::onEvent),
                registry,
                new CounterSequencer(() -> store.store().view()));
    }

    /** Returns a listener that also notifies these observers of each command. */
    ApplyListener after(ApplyListener first, ActiveStore store) {
        return first.andThen((request, result) ->
                        events.onApplied(request, result, store.store().stagedRevision()))
                .andThen(quotas::onApplied);
    }

    @Override
    public Payload beforeAppend(Payload command) {
        return counters.beforeAppend(command);
    }

    @Override
    public void afterAppend(List<Entry> entries, long appliedIndex) {
        waiting.turns().appended(entries);
        counters.afterAppend(entries, appliedIndex);
    }

    @Override
    public void published(ChangeBatch batch) {
        waiting.published(batch);
        quotas.published(batch);
        events.published(batch);
    }

    @Override
    public void restored(long revision) {
        waiting.restored(revision);
        quotas.restored(revision);
        events.restored(revision);
    }
}
