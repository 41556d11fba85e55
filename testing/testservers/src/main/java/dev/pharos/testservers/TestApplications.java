package dev.pharos.testservers;

import com.google.protobuf.ByteString;
import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.formats.internal.Quota;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.authpb.UserAddOptions;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc.AuthBlockingStub;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Secures the server of a test, and creates applications in it. The modules under test cannot depend on the command
 * line, so this class sends the role and the quota that {@code pharos apps add} would send. The password of each user
 * is its name followed by {@code -password}.
 */
public final class TestApplications implements AutoCloseable {
    public static final String ROOT = "root";

    private final ManagedChannel channel;
    private final Channel asRoot;

    private TestApplications(ManagedChannel channel, Channel asRoot) {
        this.channel = channel;
        this.asRoot = asRoot;
    }

    /** Enables authentication, unless that has been done. Start the server with {@code --bcrypt-cost=4}. */
    public static TestApplications secure(String endpoint) {
        ManagedChannel channel = ManagedChannelBuilder.forTarget(endpoint.replace("http://", ""))
                .usePlaintext()
                .build();
        AuthBlockingStub auth =
                AuthGrpc.newBlockingStub(channel).withWaitForReady().withDeadlineAfter(1, TimeUnit.MINUTES);
        AuthenticateRequest login = AuthenticateRequest.newBuilder()
                .setName(ROOT)
                .setPassword(passwordOf(ROOT))
                .build();
        if (!succeeds(() -> auth.authenticate(login), EtcdError.AUTH_NOT_ENABLED)) {
            addUserAndRole(auth, ROOT);
            auth.authEnable(AuthEnableRequest.getDefaultInstance());
        }
        Metadata token = new Metadata();
        token.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                auth.authenticate(login).getToken());
        return new TestApplications(
                channel, ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(token)));
    }

    public static String passwordOf(String user) {
        return user + "-password";
    }

    /** Creates an application, or adds permissions to it. */
    public TestApplications add(String name, Preset preset, Map<Grant, List<String>> grants) {
        ApplicationRole role = new ApplicationRole(new ApplicationKeys(name), List.of()).add(preset);
        new TreeMap<>(grants).forEach((grant, values) -> values.forEach(value -> role.add(grant, value)));
        AuthBlockingStub auth = AuthGrpc.newBlockingStub(asRoot);
        addUserAndRole(auth, name);
        role.permissions()
                .forEach(permission -> auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(name)
                        .setPerm(permission)
                        .build()));
        Quota quota = Quota.ofApplication(name);
        KVGrpc.newBlockingStub(asRoot)
                .put(PutRequest.newBuilder()
                        .setKey(quota.subject().key().toByteString())
                        .setValue(ByteString.copyFromUtf8(quota.toJson().toString()))
                        .build());
        return this;
    }

    /** Writes the credentials file of an application into a directory. */
    public static Path credentials(Path directory, String name, String endpoints) {
        try {
            return Files.writeString(
                    Files.createDirectories(directory).resolve(name + ".credentials"),
                    "application=%1$s%nendpoints=%2$s%nuser=%1$s%npassword=%3$s%n"
                            .formatted(name, endpoints, passwordOf(name)));
        } catch (IOException unwritable) {
            throw new UncheckedIOException(unwritable);
        }
    }

    private static void addUserAndRole(AuthBlockingStub auth, String name) {
        if (succeeds(
                () -> auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build()), EtcdError.ROLE_EXISTS)) {
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName(name)
                    .setPassword(passwordOf(name))
                    .setOptions(UserAddOptions.getDefaultInstance())
                    .build());
            auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(name)
                    .setRole(name)
                    .build());
        }
    }

    private static boolean succeeds(Runnable call, EtcdError expected) {
        try {
            call.run();
            return true;
        } catch (StatusRuntimeException failure) {
            if (!expected.message().equals(failure.getStatus().getDescription())) {
                throw failure;
            }
            return false;
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
