package dev.pharos.agent;

import static dev.pharos.agent.TestAgent.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserChangePasswordRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Registrations through Consul's API have the permissions and quotas of their users. The agent's user may only read.
 */
@Timeout(300)
@Tag("long")
final class RegistrationOwnersTest {
    private static final String REGISTER = "agent/service/register";
    private static final ApiClient CONSUL = ApiClient.consul();
    private static final ApiClient EUREKA = ApiClient.eureka();

    @TempDir
    private static Path folder;

    private static LocalCluster cluster;
    private static RawClient direct;
    private static AgentLifecycle running;

    @BeforeAll
    static void start() throws Exception {
        Path key = Files.writeString(folder.resolve("jwt.key"), "0123456789abcdef".repeat(4));
        cluster = LocalCluster.start(
                folder.resolve("server"),
                "--bcrypt-cost=4",
                "--audit-log=" + folder.resolve("audit.log"),
                "--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + key);
        direct = RawClient.connect(cluster.endpoint());
        for (String user :
                List.of("payments", "evil", "stopped", "deleted", "rotated", "revoked", "kept", "checked", "renewed")) {
            direct.addUser(user, "discovery/" + user + "/");
        }
        direct.addUser("agent", "none/");
        direct.auth()
                .roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("agent")
                        .setPerm(Permission.newBuilder()
                                .setKey(RawClient.bytes("discovery/"))
                                .setRangeEnd(RawClient.endOf("discovery/")))
                        .build());
        direct.enableAuth();
        running = TestAgent.in(folder)
                .start(
                        cluster.endpoint(),
                        "--user=agent:secret",
                        "--allow-check-hosts=127.0.0.9,127.0.0.8:1",
                        CONSUL.flag(),
                        EUREKA.flag());
        await(() -> as("root").get("catalog/services").json());
    }

    @AfterAll
    static void stop() {
        running.close();
        direct.close();
        cluster.close();
    }

    private static ApiClient as(String user) {
        return CONSUL.as(user + ":secret");
    }

    private static List<String> stored(String service) {
        String prefix = "discovery/" + service + "/instances/";
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(RawClient.bytes(prefix))
                .setRangeEnd(RawClient.endOf(prefix))
                .build();
        return direct.as("root").kv().range(all).getKvsList().stream()
                .map(pair -> pair.getKey().toStringUtf8().substring(prefix.length()))
                .filter(id -> !id.contains("/"))
                .toList();
    }

    @Test
    void ids_belong_to_their_user_and_no_service_takes_the_place_of_another_on_a_node() throws Exception {
        as("payments").put(REGISTER, "{'Name':'payments','ID':'first','Port':1}");
        as("evil")
                .put(REGISTER, "{'Name':'evil','ID':'first','Port':1,'Check':{'CheckID':'service:second','TTL':'1h'}}");
        assertThat(as("payments")
                        .send("PUT", "agent/check/pass/service:second", "")
                        .body())
                .contains("does not have associated TTL");
        as("evil").put(REGISTER, "{'Name':'evil','ID':'second','Port':1}");
        as("payments").put(REGISTER, "{'Name':'payments','ID':'second','Port':1,'Check':{'TTL':'1h'}}");
        as("payments").put("agent/check/pass/service:second", "");

        assertThat(as("payments").get("health/service/payments?passing").at("Service.ID"))
                .containsExactly("first", "second/payments");
        assertThat(as("root").get("health/state/critical").at("ServiceID"))
                .contains("first/evil")
                .doesNotContain("first", "second", "second/payments");
        assertThat(as("root").send("PUT", "agent/service/deregister/first", "").status())
                .isEqualTo(409);
        assertThat(as("root").get("agent/health/service/name/payments").at("Service.ID"))
                .containsExactly("first/payments", "second/payments");

        as("evil").put("agent/service/deregister/first", "");
        await(() -> assertThat(stored("evil")).containsExactly("box:second"));
        assertThat(stored("payments")).containsExactly("box:first", "box:second");
        assertThat(Files.readAllLines(folder.resolve("audit.log")))
                .filteredOn(line -> line.contains("payments/instances/box") && line.contains("succeeded"))
                .isNotEmpty()
                .allMatch(line -> line.contains("\"user\":\"payments\""));
    }

    @Test
    void a_user_with_a_zero_quota_changes_nothing_through_either_api() {
        direct.as("root").put("pharos.quotas/user/stopped", "{writes-per-second:0}");
        direct.as("root").put("mark", "");

        assertThat(List.of(
                        as("stopped").send("PUT", REGISTER, "{'Name':'stopped'}"),
                        as("stopped").send("PUT", "kv/discovery/stopped/k", "v"),
                        EUREKA.as("stopped:secret")
                                .send(
                                        "POST",
                                        "apps/STOPPED",
                                        ApiClient.eurekaInstance("stopped", "e", "10.0.0.1", ""))))
                .allSatisfy(answer -> assertThat(answer.body()).contains("quota exceeded"));
        assertThat(stored("stopped")).isEmpty();
        assertThat(direct.as("root").get("discovery/stopped/k")).isNullOrEmpty();
        as("stopped").put("agent/service/deregister/stopped", "");
    }

    @Test
    void a_registration_ends_with_the_rights_of_its_owner_also_after_a_restart() throws Exception {
        List<String> ended = List.of("deleted", "rotated", "revoked");
        Stream.concat(ended.stream(), Stream.of("kept"))
                .forEach(user -> as(user).put(REGISTER, "{'Name':'" + user + "'}"));
        as("kept")
                .put(
                        "agent/check/register",
                        "{'Name':'post','ServiceID':'kept','HTTP':'http://127.0.0.8:1','Method':'POST',"
                                + "'Interval':'1s'}");
        running.close();
        try (Stream<Path> files =
                Files.find(folder, 4, (file, attributes) -> file.toString().endsWith(".enc"))) {
            assertThat(files)
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(file).content(ISO_8859_1).doesNotContain("secret", "127.0.0.8"));
        }
        running = TestAgent.in(folder)
                .start(
                        cluster.endpoint(),
                        "--user=agent:secret",
                        "--allow-check-hosts=127.0.0.9",
                        CONSUL.flag(),
                        EUREKA.flag());
        await(() -> assertThat(as("rotated").get("agent/services").status()).isEqualTo(200));

        direct.as("root")
                .auth()
                .userDelete(
                        AuthUserDeleteRequest.newBuilder().setName("deleted").build());
        direct.as("root")
                .auth()
                .userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                        .setName("rotated")
                        .setPassword("another")
                        .build());
        direct.as("root").revoke("revoked");

        await(() -> assertThat(as("root")
                        .get("agent/services")
                        .json()
                        .getAsJsonObject()
                        .keySet())
                .contains("kept")
                .doesNotContainAnyElementsOf(ended));
        assertThat(as("rotated").get("agent/services").status()).isEqualTo(403);
        await(() ->
                assertThat(ended).allSatisfy(user -> assertThat(stored(user)).isEmpty()));
        assertThat(stored("kept")).hasSize(1);
        assertThat(as("kept").get("agent/checks").body()).contains("--allow-check-hosts 127.0.0.8:1");
    }

    @Test
    void another_user_takes_a_registration_over_without_a_gap() {
        as("root").put(REGISTER, "{'Name':'checked','ID':'moved','Port':1}");
        RawClient.WatchStream watch =
                direct.as("root").watch(RawClient.prefix("discovery/checked/instances/box:moved"));

        as("checked").put(REGISTER, "{'Name':'checked','ID':'moved','Port':2}");
        as("checked").put("agent/service/deregister/moved", "");

        List<String> events = new ArrayList<>();
        while (events.stream().noneMatch(event -> event.contains("\"draining\""))) {
            events.addAll(watch.events(1));
        }
        assertThat(events).allMatch(event -> event.contains(":2}"));
        assertThat(events.get(0)).contains("\"up\"");
        await(() -> assertThat(stored("checked")).doesNotContain("box:moved"));
    }

    @Test
    void an_old_password_cannot_deregister_what_the_new_one_has_registered() {
        as("renewed").put(REGISTER, "{'Name':'renewed'}");
        direct.as("root")
                .auth()
                .userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                        .setName("renewed")
                        .setPassword("another")
                        .build());
        CONSUL.as("renewed:another").put(REGISTER, "{'Name':'renewed'}");

        assertThat(as("renewed")
                        .send("PUT", "agent/service/deregister/renewed", "")
                        .status())
                .isEqualTo(403);
    }

    @Test
    void a_check_does_not_reveal_what_its_address_responds() {
        String url = cluster.clientUrl() + "/no-such-page";
        as("checked").put(REGISTER, "{'Name':'checked','ID':'curious','Check':{'HTTP':'" + url + "','Interval':'1s'}}");

        await(() -> assertThat(as("checked").get("agent/checks").body()).contains("\"Output\":\"HTTP status 404\""));
        String grpc = cluster.endpoint() + "/no-such-service";
        as("checked")
                .put(REGISTER, "{'Name':'checked','ID':'curious','Check':{'GRPC':'" + grpc + "','Interval':'1s'}}");
        await(() -> assertThat(as("checked").get("agent/checks").body()).contains("\"gRPC status NOT_FOUND\""));
        as("checked").put("agent/service/deregister/curious", "");
    }

    @Test
    void a_check_only_reads_from_its_own_instance_unless_the_operator_allows_more() {
        BiFunction<String, String, Integer> register = (address, check) -> as("checked")
                .send(
                        "PUT",
                        REGISTER + "?replace-existing-checks",
                        "{'Name':'checked','Address':'%s','Check':{'Interval':'1h','Status':'passing',%s}}"
                                .formatted(address, check))
                .status();

        assertThat(register.apply("203.0.113.66", "'HTTP':'http://127.0.0.1:1/admin'"))
                .isEqualTo(403);
        assertThat(register.apply("203.0.113.66", "'TCP':':1'")).isEqualTo(403);
        assertThat(register.apply("", "'GRPC':'203.0.113.66:1'")).isEqualTo(403);
        assertThat(register.apply("", "'HTTP':'http://localhost:1/','Method':'POST'"))
                .isEqualTo(403);
        assertThat(register.apply("203.0.113.66", "'HTTP':'http://127.0.0.9:1/','Method':'POST'"))
                .isEqualTo(200);
        assertThat(register.apply("", "'HTTP':'http://localhost:1/'")).isEqualTo(200);
        assertThat(as("checked")
                        .send("PUT", REGISTER, "{'Name':'checked','Address':'203.0.113.66'}")
                        .status())
                .as("a new address for the checks that stay")
                .isEqualTo(403);
        as("checked").put("agent/service/deregister/checked", "");
    }
}
