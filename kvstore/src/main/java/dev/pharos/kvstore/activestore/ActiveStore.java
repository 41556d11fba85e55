package dev.pharos.kvstore.activestore;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.alarm.AlarmStore;
import dev.pharos.kvstore.apply.AppliedStateReader;
import dev.pharos.kvstore.apply.AppliedStateReader.LoadedState;
import dev.pharos.kvstore.apply.AppliedStateWriter;
import dev.pharos.kvstore.apply.ReplicatedState;
import dev.pharos.kvstore.apply.ResponseHeaderFactory;
import dev.pharos.kvstore.apply.SnapshotInstaller;
import dev.pharos.kvstore.auth.AuthStore;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendClosedException;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.ClusterStateStore;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.kvstore.datadir.ReceivedSnapshotFiles;
import dev.pharos.kvstore.datadir.SnapshotImport;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.EventHistory;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.kvstore.v2store.V2Store;
import dev.pharos.raft.check.Invariant;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.statemachine.StateMachine.AppliedState;
import dev.pharos.wire.value.Bytes;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The store that is currently in use: log entries are applied to it and readers read from it. Installing a snapshot
 * replaces it as a whole, so keep the objects that this class returns only for one request. They stay valid for that
 * long. Thread-safe; only the apply thread replaces the store.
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
         * Few requests exceed the default timeout. Those mostly read rows, and a replaced store stays open during
         * reads.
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
    private final EventHistory history = new ActiveStoreHistory(this::store);
    private volatile OpenStore current;

    /** Replaced stores; the last one may still be open. */
    @GuardedBy("itself")
    private final List<RetiredStore> retired = new ArrayList<>();

    private ActiveStore(StoreLocation location, StoreCallbacks callbacks, OpenStore opened) {
        this.location = location;
        this.callbacks = callbacks;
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
        SnapshotInstallListener listener = callbacks.installListener();
        listener.started(snapshot, present.applied().index());
        OpenStore installed = importAndOpen(snapshot, previous.state().state());
        leases.replaceContent(installed.state().state().leases());
        current = installed.withLeases(leases);
        watchForFailure(current);
        listener.stepCompleted(SnapshotInstallStep.PUBLISHED);
        previous.state().writer().markReplaced();
        previous.state().state().v2().history().markReplaced();
        retire(previous);
        new ReceivedSnapshotFiles(location.dir()).removeThrough(snapshot.at().index());
        listener.stepCompleted(SnapshotInstallStep.CLEANED_UP);
        listener.completed(snapshot);
        return current.state();
    }

    /**
     * Returns the new store, which isn't visible yet and has a lease store of its own. If the process dies before the
     * store is in place, the next start repeats the installation. Otherwise it uses the new store.
     */
    private OpenStore importAndOpen(Snapshot snapshot, ReplicatedState previous) {
        Failpoint.APPLY_BEFORE_OPEN_SNAPSHOT.hit();
        Path directory = new SnapshotImport(location.dir(), location.backendOptions(), this::report)
                .run(snapshot, OpenStore::check);
        LeaseStore leases = previous.leases().newEmptyStore();
        Backend backend = Backend.open(directory, location.backendOptions());
        OpenStore installed = OpenStore.open(backend, location.storeOptions(), leases, previous.headerFactory());
        Invariant.check(
                installed.state().applied().equals(new AppliedState(snapshot.at(), snapshot.membership())),
                "the new store must be at the snapshot's index and membership");
        callbacks.installListener().stepCompleted(SnapshotInstallStep.OPENED);
        Failpoint.APPLY_AFTER_OPEN_SNAPSHOT.hit();
        return installed;
    }

    private void report(SnapshotImport.Step step) {
        SnapshotInstallStep completed = switch (step) {
            case STORE_FILLED -> SnapshotInstallStep.FILLED;
            case STORE_IN_PLACE -> SnapshotInstallStep.IN_PLACE;
        };
        callbacks.installListener().stepCompleted(completed);
    }

    /** Also closes the stores that were replaced earlier, because their readers have had enough time. */
    private void retire(OpenStore previous) {
        synchronized (retired) {
            retired.removeIf(RetiredStore::isDeleted);
            retired.forEach(RetiredStore::closeSoon);
            retired.add(new RetiredStore(previous, location.readersTimeout()).start());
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

    /** Observes the installation of a snapshot. Called on the apply thread, and on the starting thread before that. */
    public interface SnapshotInstallListener {
        SnapshotInstallListener NONE = new SnapshotInstallListener() {};

        /**
         * The installation has started.
         *
         * @param appliedIndex the applied index of the store that the snapshot replaces
         */
        default void started(Snapshot snapshot, long appliedIndex) {}

        default void stepCompleted(SnapshotInstallStep step) {}

        /** The installation is complete, and all readers see the new store. */
        default void completed(Snapshot snapshot) {}
    }

    /** The event history of the store that is currently active. Thread-safe. */
    private record ActiveStoreHistory(Supplier<MvccStore> stores) implements EventHistory {
        @Override
        public long revision() {
            return stores.get().revision();
        }

        @Override
        public long compactRevision() {
            return stores.get().compactRevision();
        }

        @Override
        public Page read(long fromRevision, int maxEvents, long maxBytes) {
            return query(store -> store.read(fromRevision, maxEvents, maxBytes));
        }

        @Override
        public Optional<EncodedKeyValue> previous(Event event) {
            return query(store -> store.previous(event));
        }

        /** If the store was closed while a reader was delayed, reads from the store that replaced it. */
        private <T> T query(Function<MvccStore, T> function) {
            MvccStore store = stores.get();
            while (true) {
                try {
                    return function.apply(store);
                } catch (BackendClosedException closed) {
                    MvccStore newest = stores.get();
                    if (newest == store) {
                        throw closed;
                    }
                    store = newest;
                }
            }
        }
    }

    /**
     * A store that was replaced. It stays open for a while, because requests may still have a view of it, and then as
     * long as it is being read, up to a limit. After that it is closed and deleted. If the deletion fails, the next
     * start deletes the store. Uses its own thread; thread-safe.
     */
    private static final class RetiredStore implements AutoCloseable {
        private static final System.Logger LOG = System.getLogger(RetiredStore.class.getName());
        private static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);
        private static final long POLL_INTERVAL_MILLIS = 100;

        private final OpenStore store;
        private final Duration timeout;
        private final CountDownLatch closeNow = new CountDownLatch(1);
        private final Thread thread = new Thread(this::end, "retired-store");

        RetiredStore(OpenStore store, Duration timeout) {
            this.store = store;
            this.timeout = timeout;
        }

        RetiredStore start() {
            thread.setDaemon(true);
            thread.start();
            return this;
        }

        private void end() {
            Backend backend = store.backend();
            try {
                store.store().close();
                if (!closeNow.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                    awaitReaders(backend);
                }
                backend.close();
                if (!backend.isInUse()) {
                    DurableDirectories.remove(backend.directory());
                }
            } catch (UncheckedIOException failure) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "cannot delete the replaced store in " + backend.directory()
                                + "; it will be deleted at the next start",
                        failure);
            } catch (InterruptedException interruption) {
                Thread.currentThread().interrupt();
            }
        }

        private void awaitReaders(Backend backend) throws InterruptedException {
            long deadline = System.nanoTime() + MAX_TIMEOUT.toNanos();
            while (backend.isInUse() && System.nanoTime() - deadline < 0) {
                if (closeNow.await(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
        }

        boolean isDeleted() {
            return !thread.isAlive();
        }

        /** Stops waiting, except briefly for readers that are inside the backend. */
        void closeSoon() {
            closeNow.countDown();
        }

        @Override
        public void close() {
            closeSoon();
            Uninterruptibles.joinUninterruptibly(thread);
        }
    }

    /** The completed steps of a snapshot installation. */
    enum SnapshotInstallStep {
        /** The new store is complete, but still has a temporary name. */
        FILLED,
        /** The new store has its final name: every start uses it from now on. */
        IN_PLACE,
        /** The new store is open, but not visible yet. */
        OPENED,
        /** All readers see the new store. */
        PUBLISHED,
        /** The database file of the snapshot is deleted. */
        CLEANED_UP
    }

    /** An opened backend with the state that was read from it. */
    private record OpenStore(Backend backend, LoadedState state) {

        /** Attaches the keys to their leases while the store reads them. */
        static OpenStore open(
                Backend backend, StoreOptions options, LeaseStore leases, ResponseHeaderFactory headerFactory) {
            try {
                return read(backend, options, leases, headerFactory);
            } catch (RuntimeException rejected) {
                backend.close();
                throw rejected;
            }
        }

        private static OpenStore read(
                Backend backend, StoreOptions options, LeaseStore leases, ResponseHeaderFactory headerFactory) {
            AppliedStateReader reader = new AppliedStateReader(backend);
            leases.restore(reader.leases());
            reader.forEachLeaseOwner(leases::assign);
            MvccStore store = MvccStore.open(backend, options, (key, lease) -> attach(key, lease, leases));
            AppliedStateWriter writer = new AppliedStateWriter(backend, store);
            ClusterState cluster = reader.cluster();
            V2Store v2 = new V2Store(backend, store, cluster);
            ReplicatedState replicated = new ReplicatedState(
                    store,
                    leases,
                    writer,
                    new AlarmStore(reader.alarms(), writer),
                    new ClusterStateStore(cluster, writer, v2::clusterChanged),
                    new AuthStore(reader.auth(), writer),
                    v2,
                    headerFactory);
            return new OpenStore(backend, new LoadedState(replicated, writer, reader.applied()));
        }

        /** Backups may contain keys whose lease no longer exists; these keys remain without a lease. */
        private static void attach(Bytes key, long lease, LeaseStore leases) {
            if (leases.exists(lease)) {
                leases.attach(key, lease);
            }
        }

        /** Returns the same store with another lease store, which must have the same content. */
        OpenStore withLeases(LeaseStore leases) {
            ReplicatedState replicated = state.state();
            ReplicatedState withLeases = new ReplicatedState(
                    replicated.store(),
                    leases,
                    replicated.persistence(),
                    replicated.alarms(),
                    replicated.cluster(),
                    replicated.auth(),
                    replicated.v2(),
                    replicated.headerFactory());
            return new OpenStore(backend, new LoadedState(withLeases, state.writer(), state.applied()));
        }

        /** Throws an exception if the rows can't be read in the way that opening the store requires. */
        static void check(RowReader rowReader) {
            AppliedStateReader reader = new AppliedStateReader(rowReader);
            reader.leases();
            reader.alarms();
            reader.cluster();
            reader.auth();
        }

        MvccStore store() {
            return state.state().store();
        }
    }
}
