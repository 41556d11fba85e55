package dev.pharos.wire.internal;

import static dev.pharos.wire.internal.Rpc.Effect.READ;
import static dev.pharos.wire.internal.Rpc.Effect.READ_OR_WRITE;
import static dev.pharos.wire.internal.Rpc.Effect.UNLOGGED;
import static dev.pharos.wire.internal.Rpc.Effect.WRITE;
import static dev.pharos.wire.internal.Rpc.Requirement.BACKUP;
import static dev.pharos.wire.internal.Rpc.Requirement.FOOTPRINT;
import static dev.pharos.wire.internal.Rpc.Requirement.PUBLIC;
import static dev.pharos.wire.internal.Rpc.Requirement.ROOT;
import static dev.pharos.wire.internal.Rpc.Requirement.ROOT_TO_WRITE;
import static dev.pharos.wire.internal.Rpc.Requirement.USER;
import static dev.pharos.wire.internal.Rpc.Trait.LOCAL;
import static dev.pharos.wire.internal.Rpc.Trait.MULTIPLEXED;
import static dev.pharos.wire.internal.Rpc.Trait.ON_LEARNER;
import static dev.pharos.wire.internal.Rpc.Trait.RELEASES;
import static dev.pharos.wire.internal.Rpc.Trait.REPEATABLE;
import static dev.pharos.wire.internal.Rpc.Trait.WAITS;

import com.google.protobuf.ByteString;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetRequest;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequestOrBuilder;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.pharospb.AcknowledgeRequest;
import dev.pharos.wire.proto.pharospb.AddRequest;
import dev.pharos.wire.proto.pharospb.AttendRequest;
import dev.pharos.wire.proto.pharospb.ClaimRequest;
import dev.pharos.wire.proto.pharospb.IsWatchedRequest;
import dev.pharos.wire.proto.pharospb.Position;
import dev.pharos.wire.proto.pharospb.ReleaseRequest;
import dev.pharos.wire.proto.pharospb.TurnRequest;
import dev.pharos.wire.proto.v3electionpb.CampaignRequest;
import dev.pharos.wire.proto.v3electionpb.LeaderRequest;
import dev.pharos.wire.proto.v3electionpb.ProclaimRequest;
import dev.pharos.wire.proto.v3electionpb.ResignRequest;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import dev.pharos.wire.proto.v3lockpb.UnlockRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.MethodDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The table of all gRPC methods. Authorization, the audit log, metrics, the multiplexer, the agent's proxy and the
 * client's retries read the properties of a method from here, and keep no lists of their own.
 *
 * <p>To add a method, declare it in its proto file, add a row here, and implement its handler. If the method uses keys
 * or leases, also add a case to {@link #visit}. {@code RpcTest} fails for a method without a row, and for a row that
 * has the requirement {@link Requirement#FOOTPRINT} without such a case.
 *
 * <p>Every client loads this class when it starts. The rows therefore contain neither lambdas nor message classes.
 */
public enum Rpc {
    RANGE("etcdserverpb.KV/Range", READ, FOOTPRINT, MULTIPLEXED, ON_LEARNER),
    RANGE_STREAM("etcdserverpb.KV/RangeStream", READ, FOOTPRINT),
    PUT("etcdserverpb.KV/Put", WRITE, FOOTPRINT, MULTIPLEXED),
    DELETE_RANGE("etcdserverpb.KV/DeleteRange", WRITE, FOOTPRINT, MULTIPLEXED, RELEASES),
    TXN("etcdserverpb.KV/Txn", READ_OR_WRITE, FOOTPRINT, MULTIPLEXED),
    COMPACT("etcdserverpb.KV/Compact", WRITE, ROOT),
    WATCH("etcdserverpb.Watch/Watch", READ, FOOTPRINT, WAITS),

    LEASE_GRANT("etcdserverpb.Lease/LeaseGrant", WRITE, USER, MULTIPLEXED, REPEATABLE),
    LEASE_REVOKE("etcdserverpb.Lease/LeaseRevoke", WRITE, USER, MULTIPLEXED, RELEASES, REPEATABLE),
    LEASE_KEEP_ALIVE("etcdserverpb.Lease/LeaseKeepAlive", UNLOGGED, USER),
    LEASE_TIME_TO_LIVE("etcdserverpb.Lease/LeaseTimeToLive", READ, USER),
    LEASE_LEASES("etcdserverpb.Lease/LeaseLeases", READ, USER, LOCAL),

    MEMBER_LIST("etcdserverpb.Cluster/MemberList", READ, USER),
    MEMBER_ADD("etcdserverpb.Cluster/MemberAdd", WRITE, ROOT),
    MEMBER_REMOVE("etcdserverpb.Cluster/MemberRemove", WRITE, ROOT),
    MEMBER_UPDATE("etcdserverpb.Cluster/MemberUpdate", WRITE, ROOT),
    MEMBER_PROMOTE("etcdserverpb.Cluster/MemberPromote", WRITE, ROOT),

    STATUS("etcdserverpb.Maintenance/Status", READ, USER, LOCAL, ON_LEARNER),
    ALARM("etcdserverpb.Maintenance/Alarm", READ_OR_WRITE, ROOT_TO_WRITE, REPEATABLE),
    DEFRAGMENT("etcdserverpb.Maintenance/Defragment", UNLOGGED, ROOT, LOCAL),
    HASH("etcdserverpb.Maintenance/Hash", READ, ROOT, LOCAL),
    HASH_KV("etcdserverpb.Maintenance/HashKV", READ, BACKUP, LOCAL),
    SNAPSHOT("etcdserverpb.Maintenance/Snapshot", READ, BACKUP, LOCAL, ON_LEARNER),
    MOVE_LEADER("etcdserverpb.Maintenance/MoveLeader", UNLOGGED, ROOT, LOCAL, REPEATABLE),
    DOWNGRADE("etcdserverpb.Maintenance/Downgrade", WRITE, ROOT, LOCAL),

    AUTHENTICATE("etcdserverpb.Auth/Authenticate", READ, FOOTPRINT),
    AUTH_STATUS("etcdserverpb.Auth/AuthStatus", READ, PUBLIC),
    AUTH_ENABLE("etcdserverpb.Auth/AuthEnable", WRITE, ROOT),
    AUTH_DISABLE("etcdserverpb.Auth/AuthDisable", WRITE, ROOT),
    USER_GET("etcdserverpb.Auth/UserGet", READ, FOOTPRINT),
    USER_LIST("etcdserverpb.Auth/UserList", READ, ROOT),
    USER_ADD("etcdserverpb.Auth/UserAdd", WRITE, ROOT),
    USER_DELETE("etcdserverpb.Auth/UserDelete", WRITE, ROOT),
    USER_CHANGE_PASSWORD("etcdserverpb.Auth/UserChangePassword", WRITE, ROOT),
    USER_GRANT_ROLE("etcdserverpb.Auth/UserGrantRole", WRITE, ROOT),
    USER_REVOKE_ROLE("etcdserverpb.Auth/UserRevokeRole", WRITE, ROOT),
    ROLE_GET("etcdserverpb.Auth/RoleGet", READ, FOOTPRINT),
    ROLE_LIST("etcdserverpb.Auth/RoleList", READ, ROOT),
    ROLE_ADD("etcdserverpb.Auth/RoleAdd", WRITE, ROOT),
    ROLE_DELETE("etcdserverpb.Auth/RoleDelete", WRITE, ROOT),
    ROLE_GRANT_PERMISSION("etcdserverpb.Auth/RoleGrantPermission", WRITE, ROOT),
    ROLE_REVOKE_PERMISSION("etcdserverpb.Auth/RoleRevokePermission", WRITE, ROOT),

    LOCK("v3lockpb.Lock/Lock", WRITE, FOOTPRINT, WAITS),
    UNLOCK("v3lockpb.Lock/Unlock", WRITE, FOOTPRINT, RELEASES),
    CAMPAIGN("v3electionpb.Election/Campaign", WRITE, FOOTPRINT, WAITS),
    PROCLAIM("v3electionpb.Election/Proclaim", WRITE, FOOTPRINT),
    RESIGN("v3electionpb.Election/Resign", WRITE, FOOTPRINT, RELEASES, REPEATABLE),
    LEADER("v3electionpb.Election/Leader", READ, FOOTPRINT),
    OBSERVE("v3electionpb.Election/Observe", READ, FOOTPRINT, WAITS),

    MULTIPLEX("pharospb.Calls/Multiplex", UNLOGGED, FOOTPRINT, ON_LEARNER),
    AWAIT_TURN("pharospb.Turns/AwaitTurn", READ, FOOTPRINT, WAITS, MULTIPLEXED),
    RELEASE("pharospb.Turns/Release", WRITE, FOOTPRINT, MULTIPLEXED, RELEASES),
    ADD("pharospb.Counters/Add", WRITE, FOOTPRINT, MULTIPLEXED),
    CLAIM("pharospb.Queues/Claim", WRITE, FOOTPRINT, WAITS, MULTIPLEXED),
    ACKNOWLEDGE("pharospb.Consumers/Acknowledge", WRITE, USER),
    IS_WATCHED("pharospb.Consumers/IsWatched", READ, FOOTPRINT),
    ATTEND("pharospb.Instances/Attend", UNLOGGED, USER, LOCAL),
    IDENTIFY("pharospb.Members/Identify", READ, PUBLIC, LOCAL, ON_LEARNER),
    WATCH_MEMBERS("pharospb.Members/WatchMembers", READ, USER),
    RENDER("pharospb.Console/Render", READ, USER, WAITS, LOCAL),
    READ_CHANGES("pharospb.Backups/ReadChanges", READ, BACKUP),

    HEALTH_CHECK("grpc.health.v1.Health/Check", READ, PUBLIC, LOCAL),
    HEALTH_WATCH("grpc.health.v1.Health/Watch", READ, PUBLIC, WAITS, LOCAL),
    REFLECTION("grpc.reflection.v1.ServerReflection/ServerReflectionInfo", READ, PUBLIC, LOCAL);

    /** The effect of a method. */
    public enum Effect {
        /** It changes nothing that a client can see, so a lost response leaves no outcome unknown. */
        READ,

        /** It proposes entries to the Raft log. */
        WRITE,

        /** The effect depends on the request; see {@link Rpc#writes}. */
        READ_OR_WRITE,

        /** It has an effect that is not an entry in the Raft log, such as the renewal of a lease. */
        UNLOGGED
    }

    /**
     * Who may call a method while authentication is enabled. In addition, the caller always needs the permissions for
     * the request's {@link Footprint}, and a write always needs a user.
     */
    public enum Requirement {
        /** Any client may send a short request. */
        PUBLIC,

        /** Only the permissions for the footprint are required. */
        FOOTPRINT,
        USER,

        /** Any user may read, and only the role root may write. */
        ROOT_TO_WRITE,

        /** The role root, or the role of an application with the preset {@code backup}. */
        BACKUP,
        ROOT
    }

    /** Further properties of a method. */
    public enum Trait {
        /** The response may wait for other clients or members, so a late response does not indicate a problem. */
        WAITS,

        /** The stream {@link Rpc#MULTIPLEX} can carry the method. */
        MULTIPLEXED,

        /** Learners serve the method. They reject the linearizable form of a range themselves. */
        ON_LEARNER,

        /** The method frees something that other clients may be waiting for; see {@link Rpc#releases}. */
        RELEASES,
        /** The method has an effect, but applying a request twice is harmless; see {@link Rpc#retryPolicy}. */
        REPEATABLE,
        /** A member accepts the method without a leader. */
        LOCAL
    }

    /** Receives everything that a request reads or may write, including both branches of a transaction. */
    public interface Footprint {
        default void readKeys(KeyRange keys) {}

        default void writeKeys(KeyRange keys) {}

        /** The request reveals the keys that are attached to a lease. */
        default void readLease(long id) {}

        /** The request renews or revokes a lease, or attaches a key to it. */
        default void writeLease(long id) {}

        default void readAllLeases() {}

        default void readUser(String name) {}

        default void readRole(String name) {}

        /** The keys of a lease determine who may revoke the lease, so attaching a key is a write to the lease. */
        default void put(PutRequest put) {
            KeyRange key = single(put.getKey());
            writeKeys(key);
            if (put.getLease() != 0) {
                writeLease(put.getLease());
            }
            if (put.getPrevKv()) {
                readKeys(key);
            }
        }
    }

    private static final Map<String, Rpc> BY_NAME = new HashMap<>();

    static {
        for (Rpc rpc : values()) {
            BY_NAME.put(rpc.fullName, rpc);
        }
    }

    private final String fullName;
    private final Effect effect;
    private final Requirement requirement;
    // The list is immutable.
    @SuppressWarnings("ImmutableEnumChecker")
    private final List<Trait> traits;

    Rpc(String fullName, Effect effect, Requirement requirement, Trait... traits) {
        this.fullName = fullName;
        this.effect = effect;
        this.requirement = requirement;
        this.traits = List.of(traits);
    }

    /** Returns the method with a name of the form {@code package.Service/Method}; empty if it is unknown. */
    public static Optional<Rpc> named(String fullName) {
        return Optional.ofNullable(BY_NAME.get(fullName));
    }

    /**
     * Returns the row of a method.
     *
     * @throws IllegalArgumentException if the table has no row for it
     */
    public static Rpc of(MethodDescriptor<?, ?> method) {
        Rpc rpc = BY_NAME.get(method.getFullMethodName());
        if (rpc == null) {
            throw new IllegalArgumentException(method.getFullMethodName() + " is not declared; add a row to Rpc");
        }
        return rpc;
    }

    public String fullName() {
        return fullName;
    }

    public Effect effect() {
        return effect;
    }

    public Requirement requirement() {
        return requirement;
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Returns whether a method descriptor stands for this method. */
    public boolean is(MethodDescriptor<?, ?> method) {
        return fullName.equals(method.getFullMethodName());
    }

    /** Returns whether the call waits without holding anything, so that it can be retried on another member. */
    public boolean isWaitingRead() {
        return effect == READ && has(WAITS);
    }

    /** Returns when a client may send a unary request again. */
    public RetryPolicy retryPolicy(Object request) {
        // Without a lease, each attempt would be a new contender that waits for the previous one.
        boolean isRepeatable = effect == READ
                || has(REPEATABLE)
                || (this == LOCK && ((LockRequest) request).getLease() != 0)
                || (this == CAMPAIGN && ((CampaignRequest) request).getLease() != 0);
        return isRepeatable ? RetryPolicy.REPEATABLE : RetryPolicy.ONCE;
    }

    /** Returns whether a request of this method enters the Raft log.  */
    public boolean writes(Object request) {
        if (this == TXN) {
            TxnRequest txn = (TxnRequest) request;
            return !onlyRanges(txn.getSuccessList()) || !onlyRanges(txn.getFailureList());
        }
        return this == ALARM ? ((AlarmRequest) request).getAction() != AlarmRequest.AlarmAction.GET : effect == WRITE;
    }

    private static boolean onlyRanges(List<RequestOp> branch) {
        for (RequestOp operation : branch) {
            if (operation.hasRequestTxn() ? TXN.writes(operation.getRequestTxn()) : !operation.hasRequestRange()) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether some requests of this method free a lock, a claim, a registration or a lease. */
    public boolean mayRelease() {
        return this == TXN || has(RELEASES);
    }

    /** Returns whether a request frees something. A transaction does if it deletes a key. */
    public boolean releases(Object request) {
        return this == TXN ? ((TxnRequest) request).getSuccessList().stream().anyMatch(Rpc::deletes) : mayRelease();
    }

    private static boolean deletes(RequestOp operation) {
        return operation.hasRequestDeleteRange() || TXN.releases(operation.getRequestTxn());
    }

    /** Returns whether a member serves a request of this method even if it has no leader. */
    public boolean isLocal(Object request) {
        if (this == RANGE) {
            return ((RangeRequest) request).getSerializable();
        }
        return this == MEMBER_LIST ? !((MemberListRequest) request).getLinearizable() : has(LOCAL);
    }

    /** Reports the keys, leases, users and roles that a request of this method uses, in the order of its fields. */
    public void visit(Object request, Footprint footprint) {
        switch (this) {
            case RANGE, RANGE_STREAM -> visitRange((RangeRequest) request, footprint);
            case PUT -> footprint.put((PutRequest) request);
            case DELETE_RANGE -> visitDeletion((DeleteRangeRequest) request, footprint);
            case TXN -> visitTxn((TxnRequest) request, footprint);
            case WATCH -> visitWatch((WatchRequest) request, footprint);
            case LEASE_REVOKE -> footprint.writeLease(((LeaseRevokeRequest) request).getID());
            case LEASE_KEEP_ALIVE -> footprint.writeLease(((LeaseKeepAliveRequest) request).getID());
            case LEASE_TIME_TO_LIVE -> {
                LeaseTimeToLiveRequest query = (LeaseTimeToLiveRequest) request;
                if (query.getKeys()) {
                    footprint.readLease(query.getID());
                }
            }
            case LEASE_LEASES -> footprint.readAllLeases();
            case USER_GET -> footprint.readUser(((AuthUserGetRequest) request).getName());
            case ROLE_GET -> footprint.readRole(((AuthRoleGetRequest) request).getRole());
            case LOCK -> visitContender(((LockRequest) request).getName(), footprint);
            case CAMPAIGN -> visitContender(((CampaignRequest) request).getName(), footprint);
            case UNLOCK -> visitOwnKey(((UnlockRequest) request).getKey(), footprint);
            case PROCLAIM -> visitOwnKey(((ProclaimRequest) request).getLeader().getKey(), footprint);
            case RESIGN -> visitOwnKey(((ResignRequest) request).getLeader().getKey(), footprint);
            case LEADER, OBSERVE -> footprint.readKeys(queueOf(((LeaderRequest) request).getName()));
            case AWAIT_TURN -> {
                footprint.readKeys(queueOf(((TurnRequest) request).getName()));
                footprint.readKeys(single(((TurnRequest) request).getKey()));
            }
            case RELEASE -> visitRelease((ReleaseRequest) request, footprint);
            case ADD -> visitAddition((AddRequest) request, footprint);
            case CLAIM -> {
                visitContender(((ClaimRequest) request).getName(), footprint);
                footprint.writeLease(((ClaimRequest) request).getLease());
            }
            case ACKNOWLEDGE -> {
                for (Position position : ((AcknowledgeRequest) request).getPositionsList()) {
                    footprint.writeKeys(KeyRange.prefix(Bytes.fromByteString(position.getPrefix())));
                }
            }
            case ATTEND -> footprint.writeLease(((AttendRequest) request).getLease());
            case IS_WATCHED -> footprint.readKeys(single(((IsWatchedRequest) request).getKey()));
            default -> {}
        }
    }

    /** Reports the keys and leases that a command of the Raft log uses. */
    public static void visitCommand(InternalRaftRequestOrBuilder command, Footprint footprint) {
        if (command.hasPut()) {
            footprint.put(command.getPut());
        } else if (command.hasTxn()) {
            visitTxn(command.getTxn(), footprint);
        } else if (command.hasDeleteRange()) {
            visitDeletion(command.getDeleteRange(), footprint);
        } else if (command.hasRange()) {
            visitRange(command.getRange(), footprint);
        } else if (command.hasLeaseRevoke()) {
            footprint.writeLease(command.getLeaseRevoke().getID());
        }
    }

    private static void visitRange(RangeRequest range, Footprint footprint) {
        footprint.readKeys(KeyRange.from(range.getKey(), range.getRangeEnd()));
    }

    private static void visitDeletion(DeleteRangeRequest deletion, Footprint footprint) {
        KeyRange keys = KeyRange.from(deletion.getKey(), deletion.getRangeEnd());
        footprint.writeKeys(keys);
        if (deletion.getPrevKv()) {
            footprint.readKeys(keys);
        }
    }

    private static void visitTxn(TxnRequest txn, Footprint footprint) {
        for (Compare compare : txn.getCompareList()) {
            footprint.readKeys(KeyRange.from(compare.getKey(), compare.getRangeEnd()));
        }
        visitBranch(txn.getSuccessList(), footprint);
        visitBranch(txn.getFailureList(), footprint);
    }

    private static void visitBranch(List<RequestOp> branch, Footprint footprint) {
        for (RequestOp operation : branch) {
            switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> visitRange(operation.getRequestRange(), footprint);
                case REQUEST_PUT -> footprint.put(operation.getRequestPut());
                case REQUEST_DELETE_RANGE -> visitDeletion(operation.getRequestDeleteRange(), footprint);
                case REQUEST_TXN -> visitTxn(operation.getRequestTxn(), footprint);
                case REQUEST_NOT_SET -> {}
            }
        }
    }

    private static void visitWatch(WatchRequest watch, Footprint footprint) {
        if (watch.hasCreateRequest()) {
            WatchCreateRequest created = watch.getCreateRequest();
            footprint.readKeys(KeyRange.from(created.getKey(), created.getRangeEnd()));
        }
    }

    private static void visitContender(ByteString name, Footprint footprint) {
        KeyRange queue = queueOf(name);
        footprint.readKeys(queue);
        footprint.writeKeys(queue);
    }

    /** The service itself reports a missing key. */
    private static void visitOwnKey(ByteString key, Footprint footprint) {
        if (!key.isEmpty()) {
            footprint.writeKeys(single(key));
        }
    }

    private static void visitRelease(ReleaseRequest release, Footprint footprint) {
        for (ByteString key : release.getKeysList()) {
            footprint.readKeys(single(key));
            footprint.writeKeys(single(key));
        }
    }

    private static void visitAddition(AddRequest addition, Footprint footprint) {
        footprint.readKeys(single(addition.getKey()));
        footprint.writeKeys(single(addition.getKey()));
        footprint.writeKeys(single(addition.getReceiptKey()));
        footprint.readKeys(single(addition.getFenceKey()));
        footprint.readKeys(KeyRange.prefix(Bytes.fromByteString(addition.getTurnPrefix())));
    }

    private static KeyRange queueOf(ByteString name) {
        return KeyRange.prefix(Bytes.fromByteString(name).concat(Bytes.fromUtf8("/")));
    }

    private static KeyRange single(ByteString key) {
        return KeyRange.from(key, ByteString.EMPTY);
    }
}
