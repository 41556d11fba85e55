package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.alarm.AlarmStore;
import dev.pharos.kvstore.auth.AuthStore;
import dev.pharos.kvstore.cluster.ClusterStateStore;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.v2store.V2Store;

/** The state that log entries change: store, leases, alarms, cluster, users and roles, and the v2 tree. */
public record ReplicatedState(
        MvccStore store,
        LeaseStore leases,
        AppliedStateWriter persistence,
        AlarmStore alarms,
        ClusterStateStore cluster,
        AuthStore auth,
        V2Store v2,
        ResponseHeaderFactory headerFactory) {}
