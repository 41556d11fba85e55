package dev.pharos.cli.frame.output;

import com.google.protobuf.Message;
import dev.pharos.wire.proto.etcdserverpb.AlarmResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleDeleteResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleListResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleRevokePermissionResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthStatusResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserChangePasswordResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserDeleteResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserListResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserRevokeRoleResponse;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.pharos.wire.proto.etcdserverpb.DowngradeResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberAddResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateResponse;
import dev.pharos.wire.proto.etcdserverpb.MoveLeaderResponse;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.value.KeyRange;

/** Base of formats that treat all protobuf messages alike. */
abstract class MessageFormat implements ResponseFormat {
    abstract void message(Message message);

    @Override
    public final void range(RangeResponse response) {
        message(response);
    }

    @Override
    public final void put(PutResponse response) {
        message(response);
    }

    @Override
    public final void deleted(DeleteRangeResponse response) {
        message(response);
    }

    @Override
    public final void txn(TxnResponse response) {
        message(response);
    }

    @Override
    public final void leaseRevoked(long lease, LeaseRevokeResponse response) {
        message(response);
    }

    @Override
    public final void members(MemberListResponse response) {
        message(response);
    }

    @Override
    public final void memberAdded(MemberAddResponse response) {
        message(response);
    }

    @Override
    public final void memberRemoved(long member, MemberRemoveResponse response) {
        message(response);
    }

    @Override
    public final void memberUpdated(long member, MemberUpdateResponse response) {
        message(response);
    }

    @Override
    public final void memberPromoted(long member, MemberPromoteResponse response) {
        message(response);
    }

    @Override
    public final void leaderMoved(long from, long to, MoveLeaderResponse response) {
        message(response);
    }

    @Override
    public final void downgrade(DowngradeAction action, DowngradeResponse response) {
        message(response);
    }

    @Override
    public final void alarms(AlarmResponse response) {
        message(response);
    }

    @Override
    public final void authStatus(AuthStatusResponse response) {
        message(response);
    }

    @Override
    public final void userAdded(String user, AuthUserAddResponse response) {
        message(response);
    }

    @Override
    public final void user(String user, AuthUserGetResponse response) {
        message(response);
    }

    @Override
    public final void users(AuthUserListResponse response) {
        message(response);
    }

    @Override
    public final void userDeleted(String user, AuthUserDeleteResponse response) {
        message(response);
    }

    @Override
    public final void passwordChanged(AuthUserChangePasswordResponse response) {
        message(response);
    }

    @Override
    public final void roleGranted(String user, String role, AuthUserGrantRoleResponse response) {
        message(response);
    }

    @Override
    public final void roleRevoked(String user, String role, AuthUserRevokeRoleResponse response) {
        message(response);
    }

    @Override
    public final void roleAdded(String role, AuthRoleAddResponse response) {
        message(response);
    }

    @Override
    public final void role(String role, AuthRoleGetResponse response) {
        message(response);
    }

    @Override
    public final void roles(AuthRoleListResponse response) {
        message(response);
    }

    @Override
    public final void roleDeleted(String role, AuthRoleDeleteResponse response) {
        message(response);
    }

    @Override
    public final void permissionGranted(String role, AuthRoleGrantPermissionResponse response) {
        message(response);
    }

    @Override
    public final void permissionRevoked(String role, KeyRange keys, AuthRoleRevokePermissionResponse response) {
        message(response);
    }
}
