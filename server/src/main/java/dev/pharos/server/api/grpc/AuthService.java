package dev.pharos.server.api.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.operations.AuthOperations;
import dev.pharos.server.security.Authenticator;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthDisableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthDisableResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleDeleteRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleDeleteResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGetResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleListRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleListResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleRevokePermissionResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthStatusRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthStatusResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserChangePasswordResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserDeleteResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGetResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserListRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserListResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserRevokeRoleResponse;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.value.KeyRange;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The gRPC service {@code etcdserverpb.Auth}. */
public final class AuthService extends AuthGrpc.AuthImplBase {
    /** What etcd shows for the role root, whatever was granted to it. */
    private static final Permission EVERYTHING = Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setRangeEnd(KeyRange.all().rangeEnd().toByteString())
            .build();

    private final AuthOperations auth;
    private final Authenticator authenticator;

    public AuthService(AuthOperations auth, Authenticator authenticator) {
        this.auth = auth;
        this.authenticator = authenticator;
    }

    @Override
    public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> call) {
        GrpcResponder.send(
                call,
                () -> authenticator.logIn(request, ClientCredentials.current().address()));
    }

    @Override
    public void authEnable(AuthEnableRequest request, StreamObserver<AuthEnableResponse> call) {
        change(command().setAuthEnable(request), call, AuthEnableResponse.getDefaultInstance());
    }

    @Override
    public void authDisable(AuthDisableRequest request, StreamObserver<AuthDisableResponse> call) {
        change(command().setAuthDisable(request), call, AuthDisableResponse.getDefaultInstance());
    }

    @Override
    public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> call) {
        read(
                call,
                state -> AuthStatusResponse.newBuilder()
                        .setEnabled(state.isEnabled())
                        .setAuthRevision(state.revision())
                        .build());
    }

    @Override
    public void userAdd(AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> call) {
        PasswordCommand add = (password, hash) -> command()
                .setAuthUserAdd(request.toBuilder().setPassword(password).setHashedPassword(hash));
        AuthUserAddResponse response = AuthUserAddResponse.getDefaultInstance();
        if (request.getOptions().getNoPassword()) {
            change(add.with("", ""), call, response);
        } else {
            GrpcResponder.send(
                    call,
                    () -> setPassword(request, request.getPassword(), add)
                            .thenApply(header -> withHeader(response, header)));
        }
    }

    /** Without a password, the client's own hash is stored. */
    @Override
    public void userChangePassword(
            AuthUserChangePasswordRequest request, StreamObserver<AuthUserChangePasswordResponse> call) {
        PasswordCommand set = (password, hash) -> command()
                .setAuthUserChangePassword(
                        request.toBuilder().setPassword(password).setHashedPassword(hash));
        GrpcResponder.send(call, () -> {
            if (request.getHashedPassword().isEmpty()) {
                authenticator.requireAllowed(request.getPasswordBytes());
            }
            CompletionStage<ResponseHeader> changed = request.getPassword().isEmpty()
                    ? auth.change(
                            ClientCredentials.currentPrincipal(),
                            set.with(auth.passwordForLog(""), request.getHashedPassword()))
                    : setPassword(request, request.getPassword(), set);
            return changed.thenApply(header -> withHeader(AuthUserChangePasswordResponse.getDefaultInstance(), header));
        });
    }

    private interface PasswordCommand {
        InternalRaftRequest.Builder with(String password, String hash);
    }

    private CompletionStage<ResponseHeader> setPassword(Message request, String password, PasswordCommand command) {
        AuthOperations.requireSmall(request);
        Principal principal = ClientCredentials.currentPrincipal();
        return authenticator
                .hash(ByteString.copyFromUtf8(password))
                .thenCompose(hash -> auth.change(principal, command.with(auth.passwordForLog(password), hash)));
    }

    @Override
    public void userGet(AuthUserGetRequest request, StreamObserver<AuthUserGetResponse> call) {
        read(
                call,
                state -> AuthUserGetResponse.newBuilder()
                        .addAllRoles(state.user(request.getName()).getRolesList())
                        .build());
    }

    @Override
    public void userList(AuthUserListRequest request, StreamObserver<AuthUserListResponse> call) {
        read(
                call,
                state -> AuthUserListResponse.newBuilder()
                        .addAllUsers(state.userNames())
                        .build());
    }

    @Override
    public void userDelete(AuthUserDeleteRequest request, StreamObserver<AuthUserDeleteResponse> call) {
        change(command().setAuthUserDelete(request), call, AuthUserDeleteResponse.getDefaultInstance());
    }

    @Override
    public void userGrantRole(AuthUserGrantRoleRequest request, StreamObserver<AuthUserGrantRoleResponse> call) {
        change(command().setAuthUserGrantRole(request), call, AuthUserGrantRoleResponse.getDefaultInstance());
    }

    @Override
    public void userRevokeRole(AuthUserRevokeRoleRequest request, StreamObserver<AuthUserRevokeRoleResponse> call) {
        change(command().setAuthUserRevokeRole(request), call, AuthUserRevokeRoleResponse.getDefaultInstance());
    }

    @Override
    public void roleAdd(AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> call) {
        change(command().setAuthRoleAdd(request), call, AuthRoleAddResponse.getDefaultInstance());
    }

    @Override
    public void roleGet(AuthRoleGetRequest request, StreamObserver<AuthRoleGetResponse> call) {
        read(
                call,
                state -> AuthRoleGetResponse.newBuilder()
                        .addAllPerm(shownPermissions(state, request.getRole()))
                        .build());
    }

    private static List<Permission> shownPermissions(AuthState state, String role) {
        List<Permission> granted = state.role(role).getKeyPermissionList();
        return role.equals(AuthState.ROOT) ? List.of(EVERYTHING) : granted;
    }

    @Override
    public void roleList(AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> call) {
        read(
                call,
                state -> AuthRoleListResponse.newBuilder()
                        .addAllRoles(state.roleNames())
                        .build());
    }

    @Override
    public void roleDelete(AuthRoleDeleteRequest request, StreamObserver<AuthRoleDeleteResponse> call) {
        change(command().setAuthRoleDelete(request), call, AuthRoleDeleteResponse.getDefaultInstance());
    }

    @Override
    public void roleGrantPermission(
            AuthRoleGrantPermissionRequest request, StreamObserver<AuthRoleGrantPermissionResponse> call) {
        change(
                command().setAuthRoleGrantPermission(request),
                call,
                AuthRoleGrantPermissionResponse.getDefaultInstance());
    }

    @Override
    public void roleRevokePermission(
            AuthRoleRevokePermissionRequest request, StreamObserver<AuthRoleRevokePermissionResponse> call) {
        change(
                command().setAuthRoleRevokePermission(request),
                call,
                AuthRoleRevokePermissionResponse.getDefaultInstance());
    }

    private static InternalRaftRequest.Builder command() {
        return InternalRaftRequest.newBuilder();
    }

    private <T extends Message> void change(InternalRaftRequest.Builder command, StreamObserver<T> call, T response) {
        GrpcResponder.send(
                call,
                () -> auth.change(ClientCredentials.currentPrincipal(), command)
                        .thenApply(header -> withHeader(response, header)));
    }

    private <T extends Message> void read(StreamObserver<T> call, Function<AuthState, T> response) {
        GrpcResponder.send(call, () -> auth.read((state, header) -> withHeader(response.apply(state), header)));
    }

    // A builder builds the type of message that it came from.
    @SuppressWarnings("unchecked")
    private static <T extends Message> T withHeader(T response, ResponseHeader header) {
        FieldDescriptor field = response.getDescriptorForType().findFieldByName("header");
        return (T) response.toBuilder().setField(field, header).build();
    }
}
