package dev.pharos.server.api.gateway;

import com.google.protobuf.Message;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.MaintenanceGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.v3electionpb.ElectionGrpc;
import dev.pharos.wire.proto.v3lockpb.LockGrpc;
import io.grpc.MethodDescriptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Maps the gateway's URL paths to gRPC methods. */
public final class GatewayRoutes {
    private static final Map<String, MethodDescriptor<?, ?>> KV_AND_WATCH = Map.of(
            "/v3/kv/range", KVGrpc.getRangeMethod(),
            "/v3/kv/put", KVGrpc.getPutMethod(),
            "/v3/kv/deleterange", KVGrpc.getDeleteRangeMethod(),
            "/v3/kv/txn", KVGrpc.getTxnMethod(),
            "/v3/kv/compaction", KVGrpc.getCompactMethod(),
            "/v3/watch", WatchGrpc.getWatchMethod());

    private static final Map<String, MethodDescriptor<?, ?>> LEASES = Map.of(
            "/v3/lease/grant", LeaseGrpc.getLeaseGrantMethod(),
            "/v3/lease/revoke", LeaseGrpc.getLeaseRevokeMethod(),
            "/v3/kv/lease/revoke", LeaseGrpc.getLeaseRevokeMethod(),
            "/v3/lease/keepalive", LeaseGrpc.getLeaseKeepAliveMethod(),
            "/v3/lease/timetolive", LeaseGrpc.getLeaseTimeToLiveMethod(),
            "/v3/kv/lease/timetolive", LeaseGrpc.getLeaseTimeToLiveMethod(),
            "/v3/lease/leases", LeaseGrpc.getLeaseLeasesMethod(),
            "/v3/kv/lease/leases", LeaseGrpc.getLeaseLeasesMethod());

    private static final Map<String, MethodDescriptor<?, ?>> CLUSTER = Map.of(
            "/v3/cluster/member/add", ClusterGrpc.getMemberAddMethod(),
            "/v3/cluster/member/remove", ClusterGrpc.getMemberRemoveMethod(),
            "/v3/cluster/member/update", ClusterGrpc.getMemberUpdateMethod(),
            "/v3/cluster/member/list", ClusterGrpc.getMemberListMethod(),
            "/v3/cluster/member/promote", ClusterGrpc.getMemberPromoteMethod());

    private static final Map<String, MethodDescriptor<?, ?>> MAINTENANCE = Map.of(
            "/v3/maintenance/alarm", MaintenanceGrpc.getAlarmMethod(),
            "/v3/maintenance/status", MaintenanceGrpc.getStatusMethod(),
            "/v3/maintenance/defragment", MaintenanceGrpc.getDefragmentMethod(),
            "/v3/maintenance/hash", MaintenanceGrpc.getHashMethod(),
            "/v3/maintenance/hashkv", MaintenanceGrpc.getHashKVMethod(),
            "/v3/maintenance/snapshot", MaintenanceGrpc.getSnapshotMethod(),
            "/v3/maintenance/transfer-leadership", MaintenanceGrpc.getMoveLeaderMethod(),
            "/v3/maintenance/downgrade", MaintenanceGrpc.getDowngradeMethod());

    private static final Map<String, MethodDescriptor<?, ?>> USERS = Map.of(
            "/v3/auth/enable", AuthGrpc.getAuthEnableMethod(),
            "/v3/auth/disable", AuthGrpc.getAuthDisableMethod(),
            "/v3/auth/status", AuthGrpc.getAuthStatusMethod(),
            "/v3/auth/authenticate", AuthGrpc.getAuthenticateMethod(),
            "/v3/auth/user/add", AuthGrpc.getUserAddMethod(),
            "/v3/auth/user/get", AuthGrpc.getUserGetMethod(),
            "/v3/auth/user/list", AuthGrpc.getUserListMethod(),
            "/v3/auth/user/delete", AuthGrpc.getUserDeleteMethod(),
            "/v3/auth/user/changepw", AuthGrpc.getUserChangePasswordMethod(),
            "/v3/auth/user/grant", AuthGrpc.getUserGrantRoleMethod());

    private static final Map<String, MethodDescriptor<?, ?>> ROLES = Map.of(
            "/v3/auth/user/revoke", AuthGrpc.getUserRevokeRoleMethod(),
            "/v3/auth/role/add", AuthGrpc.getRoleAddMethod(),
            "/v3/auth/role/get", AuthGrpc.getRoleGetMethod(),
            "/v3/auth/role/list", AuthGrpc.getRoleListMethod(),
            "/v3/auth/role/delete", AuthGrpc.getRoleDeleteMethod(),
            "/v3/auth/role/grant", AuthGrpc.getRoleGrantPermissionMethod(),
            "/v3/auth/role/revoke", AuthGrpc.getRoleRevokePermissionMethod());

    private static final Map<String, MethodDescriptor<?, ?>> LOCK_AND_ELECTION = Map.of(
            "/v3/lock/lock", LockGrpc.getLockMethod(),
            "/v3/lock/unlock", LockGrpc.getUnlockMethod(),
            "/v3/election/campaign", ElectionGrpc.getCampaignMethod(),
            "/v3/election/proclaim", ElectionGrpc.getProclaimMethod(),
            "/v3/election/leader", ElectionGrpc.getLeaderMethod(),
            "/v3/election/observe", ElectionGrpc.getObserveMethod(),
            "/v3/election/resign", ElectionGrpc.getResignMethod());

    private static final Map<String, MethodDescriptor<Message, Message>> ALL = merge();

    private GatewayRoutes() {}

    public static Optional<MethodDescriptor<Message, Message>> method(String path) {
        return Optional.ofNullable(ALL.get(path));
    }

    static Set<String> paths() {
        return ALL.keySet();
    }

    // Every generated method has protobuf messages as request and response.
    @SuppressWarnings("unchecked")
    private static Map<String, MethodDescriptor<Message, Message>> merge() {
        Map<String, MethodDescriptor<Message, Message>> paths = new HashMap<>();
        for (Map<String, MethodDescriptor<?, ?>> routes :
                List.of(KV_AND_WATCH, LEASES, CLUSTER, MAINTENANCE, USERS, ROLES, LOCK_AND_ELECTION)) {
            routes.forEach((path, method) -> paths.put(path, (MethodDescriptor<Message, Message>) method));
        }
        return Map.copyOf(paths);
    }
}
