package dev.pharos.cli.frame.output;

import dev.pharos.cli.frame.output.ResponseFormat.EndpointHealthResult;
import dev.pharos.cli.frame.output.ResponseFormat.EndpointResponse;
import dev.pharos.wire.proto.etcdserverpb.AlarmResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthStatusResponse;
import dev.pharos.wire.proto.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.pharos.wire.proto.etcdserverpb.DowngradeResponse;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberAddResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateResponse;
import dev.pharos.wire.proto.etcdserverpb.MoveLeaderResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.util.List;

/** Output of responses about members and endpoints. A format doesn't support what it doesn't override. */
public interface AdminFormat extends NamedFormat {
    void members(MemberListResponse response);

    default void memberAdded(MemberAddResponse response) {
        throw unsupported();
    }

    default void memberRemoved(long member, MemberRemoveResponse response) {
        throw unsupported();
    }

    default void memberUpdated(long member, MemberUpdateResponse response) {
        throw unsupported();
    }

    default void memberPromoted(long member, MemberPromoteResponse response) {
        throw unsupported();
    }

    default void health(List<EndpointHealthResult> endpoints) {
        throw unsupported();
    }

    default void statuses(List<EndpointResponse<StatusResponse>> endpoints) {
        throw unsupported();
    }

    default void hashes(List<EndpointResponse<HashKVResponse>> endpoints) {
        throw unsupported();
    }

    default void leaderMoved(long from, long to, MoveLeaderResponse response) {
        throw unsupported();
    }

    default void downgrade(DowngradeAction action, DowngradeResponse response) {
        throw unsupported();
    }

    default void alarms(AlarmResponse response) {
        throw unsupported();
    }

    default void authStatus(AuthStatusResponse response) {
        throw unsupported();
    }
}
