package dev.pharos.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.api.v2.V2Client;
import dev.pharos.server.api.v2.V2Client.Events;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.config.resources.ResourceCloser;
import dev.pharos.server.embedded.LocalCluster;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The v2 API of a member whose v3 authentication is enabled. Its own users are compared with etcd's elsewhere. */
@Timeout(120)
@Tag("long")
class V2SecurityTest {

    private static final String APP = "permType: READWRITE key: '/app/' range_end: '/app0'";

    @TempDir
    private Path folder;

    private final ResourceCloser resources = new ResourceCloser();
    private LocalCluster cluster;
    private UserClient admin;
    private V2Client anonymous;
    private V2Client root;
    private V2Client app;

    @AfterEach
    void stop() {
        resources.close();
    }

    private void start() throws InterruptedException {
        cluster = resources.register(LocalCluster.start(
                folder.resolve("data"), "--bcrypt-cost=4", "--audit-log=" + folder.resolve("audit.log")));
        admin = UserClient.anonymous(resources.register(Connection.to(cluster.endpoint())))
                .enableAuth();
        admin.addUser("app", APP, "permType: READWRITE key: '/exact'", "permType: WRITE key: '/drop'");
        anonymous = V2Client.at(cluster.clientUrl());
        root = anonymous.as("root", "secret-of-root");
        app = anonymous.as("app", "secret-of-app");
    }

    @Test
    void every_path_needs_a_user_and_administration_needs_root() throws Exception {
        start();
        for (String path : List.of("/keys/app/k", "/members", "/machines", "/stats/self", "/auth/enable")) {
            assertThat(anonymous.get(path).status()).as(path).isEqualTo(401);
            assertThat(anonymous.as("app", "wrong").get(path).status()).as(path).isEqualTo(401);
            assertThat(app.get(path).status()).as(path).isIn(200, 404);
        }
        for (V2Client client : List.of(anonymous, app)) {
            assertThat(client.put("/auth/users/root", "{'user':'root','password':'mine'}")
                            .status())
                    .isEqualTo(401);
            assertThat(client.get("/auth/roles").status()).isEqualTo(401);
            assertThat(client.delete("/members/123").status()).isEqualTo(401);
        }
        assertThat(root.delete("/members/123").status()).isEqualTo(404);
        assertThat(anonymous.get("/keys").body()).contains("curl -u");
    }

    @Test
    void roles_apply_to_paths_and_a_directory_needs_its_whole_prefix() throws Exception {
        start();
        root.put("/keys/exact/secret", "value=s").ok();
        root.put("/keys/drop", "value=s").ok();

        app.put("/keys/app/k", "value=v").ok();
        app.get("/keys/app?recursive=true").ok();
        new V2Client(app.http(), app.url(), admin.logIn("app").token())
                .get("/keys/app/k")
                .ok();

        assertThat(app.get("/keys/app/%2E%2E/exact/secret").body()).contains("may not read");
        assertThat(app.get("/keys").errorCode()).isEqualTo(110);
        assertThat(app.get("/keys/exact").errorCode()).isEqualTo(110);
        assertThat(app.put("/keys/exact", "prevExist=true&ttl=0").errorCode()).isEqualTo(110);
        assertThat(app.put("/keys/drop", "value=v").errorCode()).isEqualTo(110);
        app.delete("/keys/app?recursive=true").ok();
        assertThat(app.put("/keys/app?recursive=true", "value=v").errorCode()).isEqualTo(110);
    }

    @Test
    void a_watch_ends_when_its_permission_or_its_password_does() throws Exception {
        start();
        try (Events byRole = app.watch("/keys/app?wait=true&recursive=true&stream=true");
                Events byPassword = app.watch("/keys/exact?wait=true")) {
            root.put("/keys/app/a", "value=1").ok();
            assertThat(byRole.nextChange()).isEqualTo("set /app/a");

            admin.call("RoleRevokePermission", "role: 'app' key: '/app/' range_end: '/app0'");
            root.put("/keys/app/b", "value=2").ok();
            assertThat(byRole.next()).isNull();

            admin.call("UserChangePassword", "name: 'app' password: 'new'");
            root.put("/keys/exact", "value=3").ok();
            assertThat(byPassword.next()).isNull();
        }
    }

    @Test
    void with_users_of_both_apis_there_are_no_guests_and_only_the_root_of_v3_changes_members() throws Exception {
        start();
        root.put("/auth/users/root", "{'user':'root','password':'old'}").ok();
        root.put("/auth/enable", "").ok();
        V2Client oldRoot = anonymous.as("root", "old");

        oldRoot.put("/keys/k", "value=v").ok();
        assertThat(anonymous.get("/keys/k").status()).isEqualTo(401);
        assertThat(oldRoot.delete("/members/123").status()).isEqualTo(401);
        assertThat(root.delete("/members/123").status()).isEqualTo(404);
    }

    @Test
    void requests_are_audited_without_their_values() throws Exception {
        start();
        long index =
                app.put("/keys/decoy/%2E%2E/app/k?value=in-the-url", "").ok().index();
        app.put("/keys/other", "value=in-the-body");
        cluster.close();

        assertThat(Files.readString(folder.resolve("audit.log")))
                .containsPattern("\"user\":\"app\".*\"PUT /v2/keys\".*/app/k.*\"index\":" + index + ".*\"OK\"")
                .containsPattern("\"user\":\"app\".*/other.*\"HTTP 401\"")
                .doesNotContain("decoy", "in-the", "secret-of");
    }

    @Test
    void the_common_name_of_a_certificate_is_a_user() throws Exception {
        TestPki pki = new TestPki(folder.resolve("pki"));
        pki.write("member", pki.issue("member", "127.0.0.1"));
        cluster = resources.register(LocalCluster.start(folder.resolve("data"), pki.flags("--bcrypt-cost=4")));
        UserClient.anonymous(resources.register(pki.connect(cluster.endpoint(), pki.issue("root"))))
                .enableAuth()
                .addUser("app", APP);
        HttpClient http = HttpClient.newBuilder()
                .sslContext(pki.client(pki.issue("app")).context())
                .build();
        V2Client client = new V2Client(http, cluster.clientUrl(), "");

        client.put("/keys/app/k", "value=v").ok();
        assertThat(client.put("/keys/other", "value=v").errorCode()).isEqualTo(110);
    }

    @Test
    void a_member_that_may_have_missed_a_revocation_does_not_decide_about_a_write() throws Exception {
        cluster = resources.register(LocalCluster.start(folder.resolve("data"), 2, "--bcrypt-cost=4"));
        admin = UserClient.anonymous(resources.register(Connection.to(cluster.endpoint())))
                .enableAuth();
        admin.addUser("app", APP);
        app = V2Client.at(cluster.clientUrl()).as("app", "secret-of-app");
        assertThat(app.put("/keys/other", "value=1").status()).isEqualTo(401);

        cluster.member(1).stop();

        assertThat(app.put("/keys/other", "value=1").status()).isEqualTo(500);
    }
}
