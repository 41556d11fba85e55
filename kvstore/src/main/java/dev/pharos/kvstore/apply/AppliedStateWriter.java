package dev.pharos.kvstore.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.alarm.AlarmStore.AlarmPersistence;
import dev.pharos.kvstore.auth.AuthStore.AuthPersistence;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendClosedException;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterStateStore.ClusterPersistence;
import dev.pharos.kvstore.cluster.DowngradeTarget;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.lease.LeaseStore.StoredLease;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.raft.codec.MembershipCodec;
import dev.pharos.raft.codec.ProtoWriter;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.statemachine.StateMachine.AppliedState;
import dev.pharos.wire.proto.authpb.Role;
import dev.pharos.wire.proto.authpb.User;
import java.nio.ByteBuffer;

/**
 * Writes the state besides the keys: applied index and term, membership, leases, alarms, cluster, users and roles. The
 * rows are those of etcd's database, so backups copy them unchanged. Owned by the apply thread; all rows become durable
 * with the next batch of the store.
 */
public final class AppliedStateWriter implements AlarmPersistence, AuthPersistence, ClusterPersistence {
    static final byte[] APPLIED_INDEX = "consistent_index".getBytes(UTF_8);
    static final byte[] APPLIED_TERM = "term".getBytes(UTF_8);
    static final byte[] MEMBERSHIP = "membership".getBytes(UTF_8);
    static final byte[] CLUSTER_VERSION = "clusterVersion".getBytes(UTF_8);
    static final byte[] AUTH_ENABLED = "authEnabled".getBytes(UTF_8);
    static final byte[] AUTH_REVISION = "authRevision".getBytes(UTF_8);
    static final byte[] DOWNGRADE = "downgrade".getBytes(UTF_8);

    private static final byte[] LIMIT_ENFORCED = "limitEnforced".getBytes(UTF_8);
    private static final byte[] REMOVED = "removed".getBytes(UTF_8);
    private static final byte[] EMPTY = {};

    private final Backend backend;
    private final MvccStore store;
    private Membership storedMembership;
    private volatile boolean replacedBySnapshot;

    public AppliedStateWriter(Backend backend, MvccStore store) {
        this.backend = backend;
        this.store = store;
        this.storedMembership = new AppliedStateReader(backend).applied().membership();
    }

    void saveApplied(AppliedState state) {
        store.stage(ColumnFamily.META, APPLIED_INDEX, bigEndian(state.applied().index()));
        store.stage(ColumnFamily.META, APPLIED_TERM, bigEndian(state.applied().term()));
        if (!state.membership().equals(storedMembership)) {
            ProtoWriter out = new ProtoWriter();
            MembershipCodec.write(state.membership(), out);
            store.stage(ColumnFamily.META, MEMBERSHIP, out.toPayload().array());
            storedMembership = state.membership();
        }
    }

    /** Records that a limit has changed the effect of an entry, so that etcd would apply this log differently. */
    void saveLimitEnforced() {
        store.stage(ColumnFamily.META, LIMIT_ENFORCED, EMPTY);
    }

    /** Returns whether {@link #saveLimitEnforced} was called for a published entry. */
    boolean hasEnforcedLimit() {
        return backend.get(ColumnFamily.META, LIMIT_ENFORCED) != null;
    }

    /** Flushes everything that was published to disk. Thread-safe. */
    void flush() {
        try {
            backend.flush();
        } catch (BackendClosedException replaced) {
            if (!replacedBySnapshot) {
                throw replaced;
            }
        }
    }

    /**
     * Call this when a durable snapshot that is ahead of these rows has replaced them. {@link #flush} then ignores that
     * the backend is closed.
     */
    public void markReplaced() {
        replacedBySnapshot = true;
    }

    void save(StoredLease lease, String owner) {
        var row = dev.pharos.wire.proto.leasepb.Lease.newBuilder()
                .setID(lease.id())
                .setOwner(owner)
                .setTTL(lease.ttlSeconds())
                .setRemainingTTL(lease.remainingSeconds());
        store.stage(ColumnFamily.LEASE, bigEndian(lease.id()), row.build().toByteArray());
    }

    void deleteLease(long id) {
        store.stageRemoval(ColumnFamily.LEASE, bigEndian(id));
    }

    @Override
    public void save(Alarm alarm) {
        store.stage(ColumnFamily.ALARM, alarm.toMessage().toByteArray(), EMPTY);
    }

    @Override
    public void delete(Alarm alarm) {
        store.stageRemoval(ColumnFamily.ALARM, alarm.toMessage().toByteArray());
    }

    @Override
    public void save(ClusterMember member) {
        store.stage(
                ColumnFamily.MEMBERS,
                member.hexId().getBytes(UTF_8),
                MemberJson.write(member).getBytes(UTF_8));
    }

    @Override
    public void deleteMember(long id) {
        byte[] key = Long.toHexString(id).getBytes(UTF_8);
        store.stageRemoval(ColumnFamily.MEMBERS, key);
        store.stage(ColumnFamily.MEMBERS_REMOVED, key, REMOVED);
    }

    @Override
    public void saveVersion(String version) {
        store.stage(ColumnFamily.CLUSTER, CLUSTER_VERSION, version.getBytes(UTF_8));
    }

    @Override
    public void saveDowngrade(DowngradeTarget downgrade) {
        store.stage(ColumnFamily.CLUSTER, DOWNGRADE, downgrade.toJson().getBytes(UTF_8));
    }

    @Override
    public void saveAuthEnabled(boolean isEnabled) {
        store.stage(ColumnFamily.AUTH, AUTH_ENABLED, new byte[] {(byte) (isEnabled ? 1 : 0)});
    }

    @Override
    public void saveAuthRevision(long revision) {
        store.stage(ColumnFamily.AUTH, AUTH_REVISION, bigEndian(revision));
    }

    @Override
    public void saveUser(User user) {
        store.stage(ColumnFamily.AUTH_USERS, user.getName().toByteArray(), user.toByteArray());
    }

    @Override
    public void deleteUser(User user) {
        store.stageRemoval(ColumnFamily.AUTH_USERS, user.getName().toByteArray());
    }

    @Override
    public void saveRole(Role role) {
        store.stage(ColumnFamily.AUTH_ROLES, role.getName().toByteArray(), role.toByteArray());
    }

    @Override
    public void deleteRole(Role role) {
        store.stageRemoval(ColumnFamily.AUTH_ROLES, role.getName().toByteArray());
    }

    private static byte[] bigEndian(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
