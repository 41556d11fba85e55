package dev.pharos.kvstore.activestore;

import dev.pharos.kvstore.alarm.AlarmStore;
import dev.pharos.kvstore.apply.AppliedStateReader;
import dev.pharos.kvstore.apply.AppliedStateReader.LoadedState;
import dev.pharos.kvstore.apply.AppliedStateWriter;
import dev.pharos.kvstore.apply.ReplicatedState;
import dev.pharos.kvstore.apply.ResponseHeaderFactory;
import dev.pharos.kvstore.auth.AuthStore;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.ClusterStateStore;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.kvstore.v2store.V2Store;
import dev.pharos.wire.value.Bytes;

/** An opened backend with the state that was read from it. */
record OpenStore(Backend backend, LoadedState state) {

    /** Attaches the keys to their leases while the store reads them. */
    static OpenStore open(
            Backend backend, StoreOptions options, LeaseStore leases, ResponseHeaderFactory headerFactory) {
        try {
            return read(backend, options, leases, headerFactory);
        } catch (RuntimeException refused) {
            backend.close();
            throw refused;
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
