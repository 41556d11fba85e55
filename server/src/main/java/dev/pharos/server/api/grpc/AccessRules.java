package dev.pharos.server.api.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.auth.Authorizer;
import dev.pharos.kvstore.validation.RequestValidator;
import dev.pharos.kvstore.validation.TxnValidator;
import dev.pharos.kvstore.watch.protocol.WatchSpec;
import dev.pharos.server.api.locks.CoordinationErrorMapper;
import dev.pharos.wire.internal.budget.Quota;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.MaintenanceGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.pharospb.BackupsGrpc;
import dev.pharos.wire.proto.pharospb.CallsGrpc;
import dev.pharos.wire.proto.pharospb.ConsoleGrpc;
import dev.pharos.wire.proto.pharospb.FollowersGrpc;
import dev.pharos.wire.proto.pharospb.Position;
import dev.pharos.wire.proto.pharospb.QueuesGrpc;
import dev.pharos.wire.proto.pharospb.TurnsGrpc;
import dev.pharos.wire.proto.v3electionpb.ElectionGrpc;
import dev.pharos.wire.proto.v3lockpb.LockGrpc;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What each gRPC method requires of its caller while authentication is enabled. A method without a rule keeps the
 * server from starting. Immutable.
 */
final class AccessRules {
    /**
     * The rule of one method.
     *
     * @param check throws a {@code RequestRejectedException} if the caller may not make this request
     * @param isRead whether the request only reads, so that it can still be refused when its response is ready
     * @param toStatus maps a refusal to the error for the client
     */
    record AccessRule<Q>(
            BiConsumer<Authorizer, Q> check,
            Predicate<Q> isRead,
            Function<Throwable, StatusRuntimeException> toStatus) {}

    private static final int MAX_PUBLIC_REQUEST_BYTES = 1024;

    private final Map<String, AccessRule<?>> rules = new HashMap<>();

    AccessRules(int maxTxnOperations) {
        addKeyRules(maxTxnOperations);
        addLeaseRules();
        addAuthRules();
        addAdminRules();
        addCoordinationRules();
        addFollowerRules();
        check(HealthGrpc.getCheckMethod(), AccessRules::checkPublic);
        check(HealthGrpc.getWatchMethod(), AccessRules::checkPublic);
        check(ServerReflectionGrpc.getServerReflectionInfoMethod(), AccessRules::checkPublic);
    }

    /** Anybody may send this request, but only a user may send a long one. */
    private static void checkPublic(Authorizer authorizer, Message request) {
        if (request.getSerializedSize() > MAX_PUBLIC_REQUEST_BYTES) {
            authorizer.requireUser();
        }
    }

    /** As in etcd, an invalid request is reported as such, whoever sends it. */
    private void addKeyRules(int maxTxnOperations) {
        for (var method : List.of(KVGrpc.getRangeMethod(), KVGrpc.getRangeStreamMethod())) {
            read(method, (authorizer, request) -> {
                RequestValidator.validateRange(request);
                authorizer.checkRange(request);
            });
        }
        check(KVGrpc.getPutMethod(), (authorizer, request) -> {
            RequestValidator.validatePut(request);
            authorizer.checkPut(request);
        });
        check(KVGrpc.getDeleteRangeMethod(), (authorizer, request) -> {
            RequestValidator.validateDeleteRange(request);
            authorizer.checkDelete(request);
        });
        add(KVGrpc.getTxnMethod(), TxnValidator::isReadOnly, (authorizer, request) -> {
            TxnValidator.validateOperations(request, maxTxnOperations);
            authorizer.rejectInvalidToken();
            // An empty nested transaction needs no permission, but it makes this one a write.
            if (!TxnValidator.isReadOnly(request)) {
                authorizer.requireUser();
            }
            authorizer.checkTxn(request);
        });
        check(WatchGrpc.getWatchMethod(), (authorizer, request) -> {
            if (request.hasCreateRequest()) {
                authorizer.require(
                        Access.READ, WatchSpec.from(request.getCreateRequest()).range());
            }
        });
    }

    private void addLeaseRules() {
        require(Authorizer::requireUser, LeaseGrpc.getLeaseGrantMethod());
        check(LeaseGrpc.getLeaseRevokeMethod(), (authorizer, request) -> {
            authorizer.requireUser();
            authorizer.requireLease(Access.WRITE, request.getID());
        });
        check(LeaseGrpc.getLeaseKeepAliveMethod(), (authorizer, request) -> {
            authorizer.requireUser();
            authorizer.requireLease(Access.WRITE, request.getID());
        });
        read(LeaseGrpc.getLeaseTimeToLiveMethod(), (authorizer, request) -> {
            authorizer.requireUser();
            if (request.getKeys()) {
                authorizer.requireLease(Access.READ, request.getID());
            }
        });
        check(LeaseGrpc.getLeaseLeasesMethod(), (authorizer, request) -> {
            authorizer.requireUser();
            authorizer.requireAllLeases(Access.READ);
        });
    }

    private void addAuthRules() {
        // Each call in the stream has its own rule.
        require(anyone -> {}, CallsGrpc.getMultiplexMethod());
        require(anyone -> {}, AuthGrpc.getAuthenticateMethod(), AuthGrpc.getAuthStatusMethod());
        read(AuthGrpc.getUserGetMethod(), (authorizer, request) -> authorizer.requireRootOrUser(request.getName()));
        read(AuthGrpc.getRoleGetMethod(), (authorizer, request) -> authorizer.requireRootOrRole(request.getRole()));
        read(AuthGrpc.getUserListMethod(), (authorizer, request) -> authorizer.requireRoot());
        read(AuthGrpc.getRoleListMethod(), (authorizer, request) -> authorizer.requireRoot());
        require(
                Authorizer::requireRoot,
                AuthGrpc.getAuthEnableMethod(),
                AuthGrpc.getAuthDisableMethod(),
                AuthGrpc.getUserAddMethod(),
                AuthGrpc.getUserDeleteMethod(),
                AuthGrpc.getUserChangePasswordMethod(),
                AuthGrpc.getUserGrantRoleMethod(),
                AuthGrpc.getUserRevokeRoleMethod(),
                AuthGrpc.getRoleAddMethod(),
                AuthGrpc.getRoleDeleteMethod(),
                AuthGrpc.getRoleGrantPermissionMethod(),
                AuthGrpc.getRoleRevokePermissionMethod());
    }

    private void addAdminRules() {
        require(Authorizer::requireUser, ClusterGrpc.getMemberListMethod(), MaintenanceGrpc.getStatusMethod());
        // Each page shows only what its user may see.
        require(Authorizer::requireUser, ConsoleGrpc.getRenderMethod());
        check(MaintenanceGrpc.getAlarmMethod(), (authorizer, request) -> {
            authorizer.requireUser();
            if (request.getAction() != AlarmRequest.AlarmAction.GET) {
                authorizer.requireRoot();
            }
        });
        require(
                Authorizer::requireRoot,
                KVGrpc.getCompactMethod(),
                ClusterGrpc.getMemberAddMethod(),
                ClusterGrpc.getMemberRemoveMethod(),
                ClusterGrpc.getMemberUpdateMethod(),
                ClusterGrpc.getMemberPromoteMethod(),
                MaintenanceGrpc.getDefragmentMethod(),
                MaintenanceGrpc.getHashMethod(),
                MaintenanceGrpc.getHashKVMethod(),
                MaintenanceGrpc.getSnapshotMethod(),
                BackupsGrpc.getReadChangesMethod(),
                MaintenanceGrpc.getMoveLeaderMethod(),
                MaintenanceGrpc.getDowngradeMethod());
    }

    /**
     * These services work on ordinary keys, and each of their reads and writes is checked once more when it is made.
     */
    private void addCoordinationRules() {
        coordinate(LockGrpc.getLockMethod(), (authorizer, request) -> checkContender(authorizer, request.getName()));
        coordinate(
                ElectionGrpc.getCampaignMethod(),
                (authorizer, request) -> checkContender(authorizer, request.getName()));
        read(TurnsGrpc.getAwaitTurnMethod(), (authorizer, request) -> {
            authorizer.require(Access.READ, queueOf(request.getName()));
            authorizer.require(Access.READ, KeyRange.from(request.getKey(), ByteString.EMPTY));
        });
        check(QueuesGrpc.getClaimMethod(), (authorizer, request) -> {
            checkContender(authorizer, request.getName());
            authorizer.requireLease(Access.WRITE, request.getLease());
        });
        coordinate(LockGrpc.getUnlockMethod(), (authorizer, request) -> checkOwnKey(authorizer, request.getKey()));
        coordinate(
                ElectionGrpc.getProclaimMethod(),
                (authorizer, request) ->
                        checkOwnKey(authorizer, request.getLeader().getKey()));
        coordinate(
                ElectionGrpc.getResignMethod(),
                (authorizer, request) ->
                        checkOwnKey(authorizer, request.getLeader().getKey()));
        for (var method : List.of(ElectionGrpc.getLeaderMethod(), ElectionGrpc.getObserveMethod())) {
            coordinate(method, (authorizer, request) -> authorizer.require(Access.READ, queueOf(request.getName())));
        }
    }

    private void addFollowerRules() {
        check(FollowersGrpc.getFollowMethod(), (authorizer, request) -> {
            authorizer.requireUser();
            for (Position position : request.getPositionsList()) {
                Bytes prefix = Bytes.fromByteString(position.getPrefix());
                authorizer.require(Access.WRITE, KeyRange.prefix(prefix));
                // The member writes below this prefix with its own rights.
                if (prefix.startsWith(Quota.KEYS)) {
                    authorizer.requireRoot();
                }
            }
        });
        read(
                FollowersGrpc.getIsWatchedMethod(),
                (authorizer, request) ->
                        authorizer.require(Access.READ, KeyRange.from(request.getKey(), ByteString.EMPTY)));
    }

    private static void checkContender(Authorizer authorizer, ByteString name) {
        authorizer.require(Access.READ, queueOf(name));
        authorizer.require(Access.WRITE, queueOf(name));
    }

    /** The service itself reports a missing key, but may create a lease before that. */
    private static void checkOwnKey(Authorizer authorizer, ByteString key) {
        if (key.isEmpty()) {
            authorizer.requireUser();
        } else {
            authorizer.require(Access.WRITE, KeyRange.from(key, ByteString.EMPTY));
        }
    }

    private static KeyRange queueOf(ByteString name) {
        return KeyRange.prefix(Bytes.fromByteString(name).concat(Bytes.fromUtf8("/")));
    }

    private <Q> void coordinate(MethodDescriptor<Q, ?> method, BiConsumer<Authorizer, Q> check) {
        rules.put(
                method.getFullMethodName(),
                new AccessRule<>(check, request -> false, CoordinationErrorMapper::toGrpcException));
    }

    private void require(Consumer<Authorizer> requirement, MethodDescriptor<?, ?>... methods) {
        for (MethodDescriptor<?, ?> method : methods) {
            check(method, (authorizer, request) -> requirement.accept(authorizer));
        }
    }

    private <Q> void check(MethodDescriptor<Q, ?> method, BiConsumer<Authorizer, Q> check) {
        add(method, request -> false, check);
    }

    private <Q> void read(MethodDescriptor<Q, ?> method, BiConsumer<Authorizer, Q> check) {
        add(method, request -> true, check);
    }

    private <Q> void add(MethodDescriptor<Q, ?> method, Predicate<Q> isRead, BiConsumer<Authorizer, Q> check) {
        rules.put(method.getFullMethodName(), new AccessRule<>(check, isRead, GrpcResponder::toStatusException));
    }

    // Each rule is stored under the name of a method with its type of request.
    @SuppressWarnings("unchecked")
    <Q> AccessRule<Q> of(MethodDescriptor<Q, ?> method) {
        AccessRule<?> rule = rules.get(method.getFullMethodName());
        if (rule == null) {
            throw new IllegalStateException(method.getFullMethodName() + " has no access rule; add one to AccessRules");
        }
        return (AccessRule<Q>) rule;
    }
}
