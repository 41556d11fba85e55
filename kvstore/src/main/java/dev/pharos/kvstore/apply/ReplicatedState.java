package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.alarm.AlarmStore;
import dev.pharos.kvstore.auth.AuthStore;
import dev.pharos.kvstore.cluster.ClusterStateStore;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.mvcc.MvccStore;

/** The state that log entries change: store, leases, alarms, cluster, users and roles. */
public record ReplicatedState(
        MvccStore store,
        LeaseStore leases,
        LeasePersistence persistence,
        AlarmStore alarms,
        ClusterStateStore cluster,
        AuthStore auth,
        ResponseHeaderFactory headerFactory) {}
