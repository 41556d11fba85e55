package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.RealEtcd;
import dev.pharos.client.Requests;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that need separate processes, or authentication. */
@Timeout(300)
@Tag("long")
@Tag("etcd")
final class RealEtcdTest {
    @TempDir
    private Path directory;

    @Test
    void calls_leave_a_suspended_member() throws IOException, InterruptedException {
        try (RealEtcd etcd = RealEtcd.start(directory, 3);
                Client client = Client.builder()
                        .endpoints(etcd.endpoints())
                        .callTimeout(Requests.TIMEOUT)
                        .build()) {
            long memberId = client.rpc()
                    .kv()
                    .range(Requests.range("a"), Requests.TIMEOUT)
                    .join()
                    .getHeader()
                    .getMemberId();
            int suspended = etcd.numberOf(memberId);
            etcd.signal(suspended, "STOP");
            assertThat(client.kv().get("a")).isEmpty();
            client.kv().put("a", "1");
            etcd.signal(suspended, "CONT");
            assertThat(client.kv().get("a")).isPresent();
        }
    }

    private static void enableUsers(Client client) {
        AuthUserAddRequest root = AuthUserAddRequest.newBuilder()
                .setName("root")
                .setPassword("secret")
                .build();
        AuthUserGrantRoleRequest role = AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build();
        client.rpc().auth().addUser(root, Requests.TIMEOUT).join();
        client.rpc().auth().grantRole(role, Requests.TIMEOUT).join();
        client.rpc()
                .auth()
                .enable(AuthEnableRequest.getDefaultInstance(), Requests.TIMEOUT)
                .join();
    }

    private static Client root(RealEtcd etcd) {
        return client(etcd, "root");
    }

    private static Client client(RealEtcd etcd, String user) {
        return Client.builder()
                .endpoints(etcd.endpoints())
                .callTimeout(Requests.TIMEOUT)
                .credentials(new Credentials.UserPassword(user, "secret"))
                .build();
    }

    @Test
    void a_permission_error_names_the_user_and_the_keys() throws IOException {
        try (RealEtcd etcd = RealEtcd.start(directory, 1);
                Client root = root(etcd)) {
            AuthUserAddRequest anna = AuthUserAddRequest.newBuilder()
                    .setName("anna")
                    .setPassword("secret")
                    .build();
            root.rpc().auth().addUser(anna, Requests.TIMEOUT).join();
            enableUsers(root);
            try (Client client = client(etcd, "anna")) {
                assertThatThrownBy(() -> client.kv().put("reports/today", "x"))
                        .hasMessageContaining("put \"reports/today\" as user anna: PERMISSION_DENIED")
                        .hasMessageContaining("etcdctl role grant-permission");
                assertThatThrownBy(() -> client.watch(WatchOptions.prefix("reports/"), batch -> {}))
                        .hasMessageContaining("[\"reports/\", \"reports0\") as user anna");
            }
        }
    }
}
