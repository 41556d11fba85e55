package dev.pharos.client.internal.channel;

import com.google.protobuf.MessageLite;
import dev.pharos.wire.internal.Multiplexing;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import java.util.Set;

/**
 * Says for each gRPC method whether it needs a leader and whether it is a read. Methods are identified by name, so that
 * message classes are loaded only when they are used.
 */
final class RpcSemantics {
    private static final String MAINTENANCE = "etcdserverpb.Maintenance";

    private static final String RENDER = "pharospb.Console/Render";
    private static final int MAX_CARRIED_PAIRS = 64;

    private static final Set<String> READS = Set.of(
            "etcdserverpb.KV/Range",
            "etcdserverpb.Lease/LeaseTimeToLive",
            "etcdserverpb.Lease/LeaseLeases",
            "etcdserverpb.Cluster/MemberList",
            MAINTENANCE + "/Status",
            MAINTENANCE + "/HashKV",
            "etcdserverpb.Auth/AuthStatus",
            "etcdserverpb.Auth/UserGet",
            "etcdserverpb.Auth/UserList",
            "etcdserverpb.Auth/RoleGet",
            "etcdserverpb.Auth/RoleList",
            RENDER,
            Multiplexing.AWAIT_TURN);

    private RpcSemantics() {}

    /**
     * Requests that a member answers from its local state need no leader. All others fail at once on a member without
     * one.
     */
    static LeaderRequirement leaderRequirementOf(RpcRequest<?, ?> request) {
        String method = request.method().getFullMethodName();
        boolean isLocal = switch (method) {
            case "etcdserverpb.KV/Range" -> ((RangeRequest) request.request()).getSerializable();
            case "etcdserverpb.Cluster/MemberList" -> !((MemberListRequest) request.request()).getLinearizable();
            case "etcdserverpb.Lease/LeaseLeases", RENDER -> true;
            case MAINTENANCE + "/Alarm" -> false;
            default -> MAINTENANCE.equals(request.method().getServiceName());
        };
        return isLocal ? LeaderRequirement.NOT_REQUIRED : LeaderRequirement.REQUIRED;
    }

    /**
     * Whether the request only reads, so that a lost response leaves nothing unknown. Some writes are idempotent, too.
     */
    static boolean isRead(RpcRequest<?, ?> request) {
        return READS.contains(request.method().getFullMethodName());
    }

    /** Whether the request is short, and its response probably too, so that it can share a stream with others. */
    static boolean isCarried(RpcRequest<?, ?> request) {
        boolean mayBeLong = request.request() instanceof RangeRequest range
                && !range.getRangeEnd().isEmpty()
                && !range.getCountOnly()
                && (range.getLimit() <= 0 || range.getLimit() > MAX_CARRIED_PAIRS);
        return !mayBeLong
                && Multiplexing.CARRIED.contains(request.method().getFullMethodName())
                && ((MessageLite) request.request()).getSerializedSize() <= Multiplexing.BATCH_BYTES;
    }

    /** Whether the response may take any time, so that a late one says nothing about the member. */
    static boolean waits(RpcRequest<?, ?> request) {
        return request.method().getFullMethodName().equals(Multiplexing.AWAIT_TURN);
    }
}
