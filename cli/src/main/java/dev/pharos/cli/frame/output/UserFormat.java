package dev.pharos.cli.frame.output;

import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleDeleteResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleListResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleRevokePermissionResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserChangePasswordResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserDeleteResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserListResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserRevokeRoleResponse;
import dev.pharos.wire.value.KeyRange;

/** Output of responses about users and roles. A format doesn't support what it doesn't override. */
public interface UserFormat extends NamedFormat {
    default void userAdded(String user, AuthUserAddResponse response) {
        throw unsupported();
    }

    default void user(String user, AuthUserGetResponse response) {
        throw unsupported();
    }

    default void users(AuthUserListResponse response) {
        throw unsupported();
    }

    default void userDeleted(String user, AuthUserDeleteResponse response) {
        throw unsupported();
    }

    default void passwordChanged(AuthUserChangePasswordResponse response) {
        throw unsupported();
    }

    default void roleGranted(String user, String role, AuthUserGrantRoleResponse response) {
        throw unsupported();
    }

    default void roleRevoked(String user, String role, AuthUserRevokeRoleResponse response) {
        throw unsupported();
    }

    default void roleAdded(String role, AuthRoleAddResponse response) {
        throw unsupported();
    }

    default void role(String role, AuthRoleGetResponse response) {
        throw unsupported();
    }

    default void roles(AuthRoleListResponse response) {
        throw unsupported();
    }

    default void roleDeleted(String role, AuthRoleDeleteResponse response) {
        throw unsupported();
    }

    default void permissionGranted(String role, AuthRoleGrantPermissionResponse response) {
        throw unsupported();
    }

    default void permissionRevoked(String role, KeyRange keys, AuthRoleRevokePermissionResponse response) {
        throw unsupported();
    }
}
