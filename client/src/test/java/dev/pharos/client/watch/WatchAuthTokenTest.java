package dev.pharos.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.Requests;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Servers lose their auth tokens when they restart. */
@EveryServer
@Timeout(120)
final class WatchAuthTokenTest {
    private final RecordingListener recordingListener = new RecordingListener();
    private final TestServer server;

    WatchAuthTokenTest(TestServer server) {
        this.server = server;
    }

    @Test
    void a_watch_survives_the_loss_of_its_auth_token() throws InterruptedException {
        try (Client root = client("root");
                Client user = client("user")) {
            enableAuth(root.rpc().auth());
            user.watch(WatchOptions.prefix("a"), recordingListener);
            root.kv().put("a", "1");
            recordingListener.await(Map.of("a", "1")::equals);
            server.stop();
            server.start();
            root.kv().withTimeout(Requests.TIMEOUT).put("a", "2");
            recordingListener.await(Map.of("a", "2")::equals);
            RecordingListener stranger = new RecordingListener();
            user.watchAsync(WatchOptions.prefix("b").failOnRejection(), stranger);
            assertThat(stranger.end().is(EtcdError.PERMISSION_DENIED)).isTrue();
        }
    }

    private Client client(String user) {
        return Client.builder()
                .endpoints(List.of(server.endpoint()))
                .credentials(new Credentials.UserPassword(user, "secret"))
                .build();
    }

    /** Enables authentication, with a user who may read keys that start with "a". */
    private static void enableAuth(AuthRpc auth) {
        for (String name : List.of("root", "user")) {
            addRole(auth, name);
            AuthUserAddRequest user = AuthUserAddRequest.newBuilder()
                    .setName(name)
                    .setPassword("secret")
                    .build();
            auth.addUser(user, Requests.TIMEOUT).join();
            AuthUserGrantRoleRequest role = AuthUserGrantRoleRequest.newBuilder()
                    .setUser(name)
                    .setRole(name)
                    .build();
            auth.grantRole(role, Requests.TIMEOUT).join();
        }
        Permission reading = Permission.newBuilder()
                .setPermType(Permission.Type.READ)
                .setKey(ByteString.copyFromUtf8("a"))
                .setRangeEnd(ByteString.copyFromUtf8("b"))
                .build();
        AuthRoleGrantPermissionRequest permission = AuthRoleGrantPermissionRequest.newBuilder()
                .setName("user")
                .setPerm(reading)
                .build();
        auth.grantPermission(permission, Requests.TIMEOUT).join();
        auth.enable(AuthEnableRequest.getDefaultInstance(), Requests.TIMEOUT).join();
    }

    private static void addRole(AuthRpc auth, String name) {
        auth.addRole(AuthRoleAddRequest.newBuilder().setName(name).build(), Requests.TIMEOUT)
                .join();
    }
}
