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
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Maps etcd's URL paths to gRPC methods. All other properties of a method come from the table of RPCs. */
public final class GatewayRoutes {
    private static final Map<String, MethodDescriptor<Message, Message>> ALL = Map.ofEntries(
            route("/v3/kv/range", KVGrpc.getRangeMethod()),
            route("/v3/kv/put", KVGrpc.getPutMethod()),
            route("/v3/kv/deleterange", KVGrpc.getDeleteRangeMethod()),
            route("/v3/kv/txn", KVGrpc.getTxnMethod()),
            route("/v3/kv/compaction", KVGrpc.getCompactMethod()),
            route("/v3/watch", WatchGrpc.getWatchMethod()),
            route("/v3/lease/grant", LeaseGrpc.getLeaseGrantMethod()),
            route("/v3/lease/revoke", LeaseGrpc.getLeaseRevokeMethod()),
            route("/v3/kv/lease/revoke", LeaseGrpc.getLeaseRevokeMethod()),
            route("/v3/lease/keepalive", LeaseGrpc.getLeaseKeepAliveMethod()),
            route("/v3/lease/timetolive", LeaseGrpc.getLeaseTimeToLiveMethod()),
            route("/v3/kv/lease/timetolive", LeaseGrpc.getLeaseTimeToLiveMethod()),
            route("/v3/lease/leases", LeaseGrpc.getLeaseLeasesMethod()),
            route("/v3/kv/lease/leases", LeaseGrpc.getLeaseLeasesMethod()),
            route("/v3/cluster/member/add", ClusterGrpc.getMemberAddMethod()),
            route("/v3/cluster/member/remove", ClusterGrpc.getMemberRemoveMethod()),
            route("/v3/cluster/member/update", ClusterGrpc.getMemberUpdateMethod()),
            route("/v3/cluster/member/list", ClusterGrpc.getMemberListMethod()),
            route("/v3/cluster/member/promote", ClusterGrpc.getMemberPromoteMethod()),
            route("/v3/maintenance/alarm", MaintenanceGrpc.getAlarmMethod()),
            route("/v3/maintenance/status", MaintenanceGrpc.getStatusMethod()),
            route("/v3/maintenance/defragment", MaintenanceGrpc.getDefragmentMethod()),
            route("/v3/maintenance/hash", MaintenanceGrpc.getHashMethod()),
            route("/v3/maintenance/hashkv", MaintenanceGrpc.getHashKVMethod()),
            route("/v3/maintenance/snapshot", MaintenanceGrpc.getSnapshotMethod()),
            route("/v3/maintenance/transfer-leadership", MaintenanceGrpc.getMoveLeaderMethod()),
            route("/v3/maintenance/downgrade", MaintenanceGrpc.getDowngradeMethod()),
            route("/v3/auth/enable", AuthGrpc.getAuthEnableMethod()),
            route("/v3/auth/disable", AuthGrpc.getAuthDisableMethod()),
            route("/v3/auth/status", AuthGrpc.getAuthStatusMethod()),
            route("/v3/auth/authenticate", AuthGrpc.getAuthenticateMethod()),
            route("/v3/auth/user/add", AuthGrpc.getUserAddMethod()),
            route("/v3/auth/user/get", AuthGrpc.getUserGetMethod()),
            route("/v3/auth/user/list", AuthGrpc.getUserListMethod()),
            route("/v3/auth/user/delete", AuthGrpc.getUserDeleteMethod()),
            route("/v3/auth/user/changepw", AuthGrpc.getUserChangePasswordMethod()),
            route("/v3/auth/user/grant", AuthGrpc.getUserGrantRoleMethod()),
            route("/v3/auth/user/revoke", AuthGrpc.getUserRevokeRoleMethod()),
            route("/v3/auth/role/add", AuthGrpc.getRoleAddMethod()),
            route("/v3/auth/role/get", AuthGrpc.getRoleGetMethod()),
            route("/v3/auth/role/list", AuthGrpc.getRoleListMethod()),
            route("/v3/auth/role/delete", AuthGrpc.getRoleDeleteMethod()),
            route("/v3/auth/role/grant", AuthGrpc.getRoleGrantPermissionMethod()),
            route("/v3/auth/role/revoke", AuthGrpc.getRoleRevokePermissionMethod()),
            route("/v3/lock/lock", LockGrpc.getLockMethod()),
            route("/v3/lock/unlock", LockGrpc.getUnlockMethod()),
            route("/v3/election/campaign", ElectionGrpc.getCampaignMethod()),
            route("/v3/election/proclaim", ElectionGrpc.getProclaimMethod()),
            route("/v3/election/leader", ElectionGrpc.getLeaderMethod()),
            route("/v3/election/observe", ElectionGrpc.getObserveMethod()),
            route("/v3/election/resign", ElectionGrpc.getResignMethod()));

    private GatewayRoutes() {}

    public static Optional<MethodDescriptor<Message, Message>> method(String path) {
        return Optional.ofNullable(ALL.get(path));
    }

    public static Set<String> paths() {
        return ALL.keySet();
    }

    // Every generated method has protobuf messages as request and response.
    @SuppressWarnings("unchecked")
    private static Map.Entry<String, MethodDescriptor<Message, Message>> route(
            String path, MethodDescriptor<?, ?> method) {
        return Map.entry(path, (MethodDescriptor<Message, Message>) method);
    }
}
