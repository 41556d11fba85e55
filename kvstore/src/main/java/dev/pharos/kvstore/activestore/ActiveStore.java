package dev.pharos.kvstore.activestore;

import dev.pharos.kvstore.apply.LoadedState;
import dev.pharos.kvstore.apply.ReplicatedState;
import dev.pharos.kvstore.apply.ResponseHeaderFactory;
import dev.pharos.kvstore.apply.SnapshotInstaller;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.BackendOptions;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.model.EventHistory;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.StoreOptions;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.statemachine.StateMachine.AppliedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * The store that is currently in use: log entries are applied to it and readers read from it. Installing a snapshot
 * replaces it as a whole, so keep what you get from here only for one request; it stays valid for that time.
 * Thread-safe; only the apply thread replaces the store.
 */
public final class ActiveStore implements SnapshotInstaller, AutoCloseable {
    /**
     * The location and the options of the store.
     *
     * @param readersTimeout the minimum time that a replaced store stays open for its readers
     */
    public record StoreLocation(
            DataDir dir, BackendOptions backendOptions, StoreOptions storeOptions, Duration readersTimeout) {
        private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

        /**
         * Few requests take longer than the default timeout. Those that do are reading rows most of the time, which is
         * waited for.
         */
        public StoreLocation(DataDir dir, BackendOptions rows, StoreOptions store) {
            this(dir, rows, store, DEFAULT_TIMEOUT);
        }
    }

    /**
     * The callbacks of the active store.
     *
     * @param onFailure called if the store can't continue; the member must then stop
     */
    public record StoreCallbacks(Consumer<Throwable> onFailure, SnapshotInstallListener installListener) {}

    private final StoreLocation location;
    private final StoreCallbacks callbacks;
    private final SnapshotInstallation installation;
    private final EventHistory history = new ActiveStoreHistory(this::store);
    private volatile OpenStore current;

    /** Replaced stores; the last one may still be open. Guarded by itself. */
    private final List<RetiredStore> retired = new ArrayList<>();

    private ActiveStore(StoreLocation location, StoreCallbacks callbacks, OpenStore opened) {
        this.location = location;
        this.callbacks = callbacks;
        this.installation = new SnapshotInstallation(location, callbacks);
        this.current = opened;
        watchForFailure(opened);
    }

    /**
     * Opens the newest store of a data directory. The caller must have locked the directory.
     *
     * @param leases is filled with the stored leases, and always contains those of the active store
     */
    public static ActiveStore open(
            StoreLocation location, LeaseStore leases, ResponseHeaderFactory headerFactory, StoreCallbacks callbacks) {
        Backend backend = Backend.open(location.dir().store(), location.backendOptions());
        return new ActiveStore(
                location, callbacks, OpenStore.open(backend, location.storeOptions(), leases, headerFactory));
    }

    private void watchForFailure(OpenStore opened) {
        CompletionStage<Throwable> broken = opened.store().failure();
        broken.thenAccept(callbacks.onFailure());
    }

    /** Returns the state for the state machine, which handles replacements itself. */
    public LoadedState state() {
        return current.state();
    }

    public ReplicatedState replicatedState() {
        return current.state().state();
    }

    public MvccStore store() {
        return current.store();
    }

    public Backend backend() {
        return current.backend();
    }

    /** Reports that the store can't continue. */
    public void failed(Throwable reason) {
        callbacks.onFailure().accept(reason);
    }

    /** Returns the event history, which always reads from the active store. */
    public EventHistory history() {
        return history;
    }

    @Override
    public LoadedState install(Snapshot snapshot, AppliedState present) {
        OpenStore previous = current;
        LeaseStore leases = previous.state().state().leases();
        OpenStore installed = installation.installFrom(snapshot, present, previous);
        leases.replaceContent(installed.state().state().leases());
        current = installed.withLeases(leases);
        watchForFailure(current);
        callbacks.installListener().stepCompleted(SnapshotInstallStep.PUBLISHED);
        previous.state().writer().markReplaced();
        previous.state().state().v2().history().markReplaced();
        retire(previous);
        installation.finish(snapshot);
        return current.state();
    }

    /** The readers of stores that were replaced earlier have had enough time, so these are closed now. */
    private void retire(OpenStore previous) {
        synchronized (retired) {
            retired.removeIf(RetiredStore::isDeleted);
            retired.forEach(RetiredStore::closeSoon);
            retired.add(RetiredStore.start(previous, location.readersTimeout()));
        }
    }

    /** Flushes the applied state, so that the next start has no entries to apply again, and closes the store. */
    @Override
    public void close() {
        List<RetiredStore> remaining;
        synchronized (retired) {
            remaining = List.copyOf(retired);
        }
        remaining.forEach(RetiredStore::close);
        OpenStore last = current;
        try {
            last.store().close();
            last.backend().flush();
        } finally {
            last.backend().close();
        }
    }
}
