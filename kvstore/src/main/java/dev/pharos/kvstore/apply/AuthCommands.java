package dev.pharos.kvstore.apply;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.apply.CommandExecutor.CommandContext;
import dev.pharos.kvstore.auth.AuthInfo;
import dev.pharos.kvstore.auth.AuthStore;
import dev.pharos.kvstore.auth.Authorizer;
import dev.pharos.kvstore.auth.PasswordHashes;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalAuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import java.util.Base64;
import java.util.Optional;

/** Applies the commands that change users and roles, and checks the permissions of all commands. */
final class AuthCommands {
    private final AuthStore auth;
    private final LeaseStore leases;

    AuthCommands(AuthStore auth, LeaseStore leases) {
        this.auth = auth;
        this.leases = leases;
    }

    /**
     * Checks a command against the permissions at its place in the log. This must reject exactly what etcd rejects
     * here. Other commands, such as compactions, are only checked before they are proposed.
     */
    void authorize(InternalRaftRequest request) {
        if (!auth.state().isEnabled()) {
            return;
        }
        AuthInfo proposer = new AuthInfo(
                request.getHeader().getUsername(), request.getHeader().getAuthRevision());
        Authorizer authorizer = new Authorizer(auth.state(), leases, state -> proposer);
        Rpc.visitCommand(request, authorizer);
        if (changeOf(request).isPresent()) {
            authorizer.requireRoot();
        }
    }

    /**
     * Returns the result, or empty if the request is of another kind. The response to a change is only a header. etcd
     * also logs requests that read users and roles; they change nothing.
     */
    Optional<AppliedResult> execute(InternalRaftRequest request, CommandContext command) {
        if (request.hasAuthenticate()) {
            return Optional.of(authenticate(request.getAuthenticate(), command));
        }
        return changeOf(request).map(change -> {
            change.run();
            return AppliedResult.of(command.header());
        });
    }

    /** The proposer has checked the password. The entry makes the token known to all members. */
    private AppliedResult authenticate(InternalAuthenticateRequest request, CommandContext command) {
        if (!auth.state().isEnabled()) {
            throw new RequestRejectedException(EtcdError.AUTH_NOT_ENABLED);
        }
        if (auth.state()
                .findUser(request.getName())
                .filter(user -> !user.getOptions().getNoPassword())
                .isEmpty()) {
            throw new RequestRejectedException(EtcdError.AUTH_FAILED);
        }
        return AppliedResult.of(AuthenticateResponse.newBuilder()
                .setHeader(command.header())
                .setToken(request.getSimpleToken() + "." + command.entry().index())
                .build());
    }

    private Optional<Runnable> changeOf(InternalRaftRequest request) {
        if (request.hasAuthEnable()) {
            return Optional.of(auth::enable);
        }
        if (request.hasAuthDisable()) {
            return Optional.of(auth::disable);
        }
        return userChangeOf(request).or(() -> roleChangeOf(request));
    }

    private Optional<Runnable> userChangeOf(InternalRaftRequest request) {
        long id = request.getHeader().getID();
        if (request.hasAuthUserAdd()) {
            var add = request.getAuthUserAdd();
            return Optional.of(() -> auth.addUser(
                    add.getName(), add.getOptions(), () -> hash(add.getHashedPassword(), add.getPasswordBytes(), id)));
        }
        if (request.hasAuthUserChangePassword()) {
            var change = request.getAuthUserChangePassword();
            return Optional.of(() -> auth.changePassword(
                    change.getName(), () -> hash(change.getHashedPassword(), change.getPasswordBytes(), id)));
        }
        if (request.hasAuthUserDelete()) {
            return Optional.of(() -> auth.deleteUser(request.getAuthUserDelete().getName()));
        }
        if (request.hasAuthUserGrantRole()) {
            var grant = request.getAuthUserGrantRole();
            return Optional.of(() -> auth.grantRole(grant.getUser(), grant.getRole()));
        }
        if (request.hasAuthUserRevokeRole()) {
            var revoke = request.getAuthUserRevokeRole();
            return Optional.of(() -> auth.revokeRole(revoke.getName(), revoke.getRole()));
        }
        return Optional.empty();
    }

    private Optional<Runnable> roleChangeOf(InternalRaftRequest request) {
        if (request.hasAuthRoleAdd()) {
            return Optional.of(() -> auth.addRole(request.getAuthRoleAdd().getName()));
        }
        if (request.hasAuthRoleDelete()) {
            return Optional.of(() -> auth.deleteRole(request.getAuthRoleDelete().getRole()));
        }
        if (request.hasAuthRoleGrantPermission()) {
            return Optional.of(() -> grant(request.getAuthRoleGrantPermission()));
        }
        if (request.hasAuthRoleRevokePermission()) {
            var revoke = request.getAuthRoleRevokePermission();
            return Optional.of(() -> auth.revokePermission(revoke.getRole(), revoke.getKey(), revoke.getRangeEnd()));
        }
        return Optional.empty();
    }

    private void grant(AuthRoleGrantPermissionRequest request) {
        if (!request.hasPerm()) {
            throw new RequestRejectedException(EtcdError.PERMISSION_NOT_GIVEN);
        }
        auth.grantPermission(request.getName(), request.getPerm());
    }

    /** Only etcd 3.4 proposes a password without its hash. Only in that case does the apply thread hash it. */
    private ByteString hash(String base64Hash, ByteString password, long requestId) {
        if (base64Hash.isEmpty() && !password.isEmpty()) {
            return PasswordHashes.hashInLog(password, requestId, auth.state().revision());
        }
        // Go's decoder skips line ends and requires padding.
        String digits = base64Hash.replace("\r", "").replace("\n", "");
        if (digits.length() % 4 != 0 || !digits.matches("[A-Za-z0-9+/]*={0,2}")) {
            throw new RequestRejectedException(EtcdError.PASSWORD_FOR_NO_PASSWORD_USER);
        }
        return ByteString.copyFrom(Base64.getDecoder().decode(digits));
    }
}
