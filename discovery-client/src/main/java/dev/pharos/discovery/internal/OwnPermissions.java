package dev.pharos.discovery.internal;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetRequest;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.List;

/** The permissions of a client's user. Each user may read its own roles, in Pharos as in etcd. */
public record OwnPermissions(boolean isRoot, List<Permission> permissions) {
    /** Blocks. A client with a certificate or a token is taken to have the role of its application. */
    public static OwnPermissions read(Client client, Duration timeout) {
        AuthRpc auth = client.rpc().auth();
        List<String> roles = client.user()
                .<List<String>>map(user -> Futures.await(auth.user(
                                AuthUserGetRequest.newBuilder().setName(user).build(), timeout))
                        .getRolesList())
                .orElseGet(() -> client.application().stream().toList());
        return new OwnPermissions(
                roles.contains("root"),
                roles.stream()
                        .filter(role -> !role.equals("root"))
                        .flatMap(role -> Futures.await(auth.role(
                                        AuthRoleGetRequest.newBuilder()
                                                .setRole(role)
                                                .build(),
                                        timeout))
                                .getPermList()
                                .stream())
                        .toList());
    }

    public boolean allows(KeyRange keys, boolean writes) {
        return isRoot
                || permissions.stream()
                        .anyMatch(permission ->
                                permission.getPermType() != (writes ? Permission.Type.READ : Permission.Type.WRITE)
                                        && ApplicationRole.rangeOf(permission).covers(keys));
    }
}
