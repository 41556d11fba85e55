package dev.pharos.kvstore.apply;

import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequestOrBuilder;

/** The kinds of commands in the log, with their names in etcd's metrics. */
public enum CommandKind {
    PUT("Put"),
    DELETE_RANGE("DeleteRange"),
    TXN("Txn"),
    COMPACTION("Compaction"),
    LEASE_GRANT("LeaseGrant"),
    LEASE_REVOKE("LeaseRevoke"),
    LEASE_CHECKPOINT("LeaseCheckpoint"),
    ALARM("Alarm"),
    CLUSTER_VERSION_SET("ClusterVersionSet"),
    CLUSTER_MEMBER_ATTR_SET("ClusterMemberAttrSet"),
    OTHER("Other");

    private final String label;

    CommandKind(String label) {
        this.label = label;
    }

    public String label() {
        return label;
    }

    /** Tests for the most frequent kinds first. */
    public static CommandKind of(InternalRaftRequestOrBuilder request) {
        if (request.hasPut()) {
            return PUT;
        }
        if (request.hasTxn()) {
            return TXN;
        }
        if (request.hasDeleteRange()) {
            return DELETE_RANGE;
        }
        if (request.hasLeaseGrant()) {
            return LEASE_GRANT;
        }
        if (request.hasLeaseRevoke()) {
            return LEASE_REVOKE;
        }
        if (request.hasCompaction()) {
            return COMPACTION;
        }
        if (request.hasLeaseCheckpoint()) {
            return LEASE_CHECKPOINT;
        }
        if (request.hasAlarm()) {
            return ALARM;
        }
        if (request.hasClusterVersionSet()) {
            return CLUSTER_VERSION_SET;
        }
        return request.hasClusterMemberAttrSet() ? CLUSTER_MEMBER_ATTR_SET : OTHER;
    }
}
