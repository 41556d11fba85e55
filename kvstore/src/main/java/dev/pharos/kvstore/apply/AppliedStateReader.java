package dev.pharos.kvstore.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.alarm.Alarm.Kind;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.DowngradeTarget;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.lease.LeaseStore.StoredLease;
import dev.pharos.raft.codec.MembershipCodec;
import dev.pharos.raft.codec.ProtoReader;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.statemachine.StateMachine.AppliedState;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.authpb.Role;
import dev.pharos.wire.proto.authpb.User;
import dev.pharos.wire.proto.etcdserverpb.AlarmMember;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import dev.pharos.wire.proto.leasepb.Lease;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** Reads the rows that {@link AppliedStateWriter} writes. */
public final class AppliedStateReader {
    private final RowReader rowReader;

    public AppliedStateReader(RowReader rowReader) {
        this.rowReader = rowReader;
    }

    /** Returns up to which log entry the state on disk is applied, and the membership there. */
    public AppliedState applied() {
        byte[] index = rowReader.get(ColumnFamily.META, AppliedStateWriter.APPLIED_INDEX);
        byte[] term = rowReader.get(ColumnFamily.META, AppliedStateWriter.APPLIED_TERM);
        byte[] membership = rowReader.get(ColumnFamily.META, AppliedStateWriter.MEMBERSHIP);
        if (index == null || term == null || membership == null) {
            return AppliedState.NOTHING;
        }
        EntryId id = new EntryId(
                ByteBuffer.wrap(term).getLong(), ByteBuffer.wrap(index).getLong());
        return new AppliedState(id, MembershipCodec.read(new ProtoReader(Payload.wrap(membership))));
    }

    public List<StoredLease> leases() {
        List<StoredLease> leases = new ArrayList<>();
        forEach(ColumnFamily.LEASE, (key, row) -> {
            Lease stored = parseLease(row);
            leases.add(new StoredLease(stored.getID(), stored.getTTL(), stored.getRemainingTTL()));
        });
        return leases;
    }

    /** Passes each lease whose user is known to a visitor. */
    public void forEachLeaseOwner(BiConsumer<Long, Tenant> visitor) {
        forEach(ColumnFamily.LEASE, (key, row) -> {
            Lease stored = parseLease(row);
            if (!stored.getOwner().isEmpty()) {
                visitor.accept(stored.getID(), new Tenant(Tenant.Kind.USER, stored.getOwner()));
            }
        });
    }

    private static Lease parseLease(byte[] row) {
        return parse(Lease.parser(), row, "the column family for leases");
    }

    public Set<Alarm> alarms() {
        Set<Alarm> alarms = new HashSet<>();
        forEach(ColumnFamily.ALARM, (row, nothing) -> {
            AlarmMember stored = parse(AlarmMember.parser(), row, "the column family for alarms");
            if (stored.getAlarm() == AlarmType.NOSPACE || stored.getAlarm() == AlarmType.CORRUPT) {
                Kind kind = stored.getAlarm() == AlarmType.CORRUPT ? Kind.CORRUPT : Kind.NOSPACE;
                alarms.add(new Alarm(stored.getMemberID(), kind));
            }
        });
        return alarms;
    }

    public ClusterState cluster() {
        Map<Long, ClusterMember> members = new HashMap<>();
        forEach(ColumnFamily.MEMBERS, (key, row) -> {
            ClusterMember member = MemberJson.read(new String(row, UTF_8));
            members.put(member.id(), member);
        });
        Set<Long> removed = new HashSet<>();
        forEach(
                ColumnFamily.MEMBERS_REMOVED,
                (key, row) -> removed.add(Long.parseUnsignedLong(new String(key, UTF_8), 16)));
        byte[] version = rowReader.get(ColumnFamily.CLUSTER, AppliedStateWriter.CLUSTER_VERSION);
        byte[] downgrade = rowReader.get(ColumnFamily.CLUSTER, AppliedStateWriter.DOWNGRADE);
        return new ClusterState(
                members,
                removed,
                version == null ? "" : new String(version, UTF_8),
                downgrade == null ? DowngradeTarget.NONE : DowngradeTarget.fromJson(new String(downgrade, UTF_8)));
    }

    public AuthState auth() {
        byte[] enabled = rowReader.get(ColumnFamily.AUTH, AppliedStateWriter.AUTH_ENABLED);
        byte[] revision = rowReader.get(ColumnFamily.AUTH, AppliedStateWriter.AUTH_REVISION);
        return new AuthState(
                Arrays.equals(enabled, new byte[] {1}),
                Math.max(
                        AuthState.FIRST_REVISION,
                        revision == null ? 0 : ByteBuffer.wrap(revision).getLong()),
                byName(ColumnFamily.AUTH_USERS, User.parser()),
                byName(ColumnFamily.AUTH_ROLES, Role.parser()));
    }

    private <T> Map<String, T> byName(ColumnFamily family, Parser<T> parser) {
        Map<String, T> rows = new HashMap<>();
        forEach(family, (name, row) -> rows.put(new String(name, UTF_8), parse(parser, row, family.storedName())));
        return rows;
    }

    private static <T> T parse(Parser<T> parser, byte[] row, String family) {
        try {
            return parser.parseFrom(row);
        } catch (InvalidProtocolBufferException damaged) {
            throw new BackendException("the store is damaged: a row of " + family + " cannot be parsed", damaged);
        }
    }

    private void forEach(ColumnFamily family, BiConsumer<byte[], byte[]> visitor) {
        try (BackendCursor found = rowReader.scan(family)) {
            while (found.next()) {
                visitor.accept(found.key(), found.value());
            }
        }
    }

    /**
     * An opened store, ready to apply entries.
     *
     * @param writer writes the state besides the keys
     * @param applied the last entry that the opened store contains
     */
    public record LoadedState(ReplicatedState state, AppliedStateWriter writer, AppliedState applied) {}
}
