package dev.pharos.cli;

import static dev.pharos.cli.Advice.commandIn;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.cli.etcd.Etcdctl;
import dev.pharos.cli.etcd.EtcdctlMain;
import dev.pharos.cli.frame.ProcessContext;
import dev.pharos.cli.frame.ShellWords;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.cli.pharos.PharosProgram;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Kv;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.discovery.registration.RegistrationState;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowBatch;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.server.diagnostics.ClusterProblem;
import dev.pharos.server.diagnostics.ProblemKind;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.testservers.TestApplications;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Messages that recommend a command which changes data or membership. Each test provokes a situation, takes the command
 * from the message, fills in only its placeholders, runs it, and checks that the situation is resolved.
 */
@Timeout(180)
final class AdviceTest {
    @TempDir
    private Path folder;

    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    /** The variables in the shell of the operator, like those of the file {@code env} of a local cluster. */
    private final Map<String, String> environment = new HashMap<>();

    private OperatedCluster site;

    private void start(int members, String... flags) throws InterruptedException {
        site = resources.push(new OperatedCluster(folder.resolve("data"), members, flags));
        environment.put(
                "ETCDCTL_ENDPOINTS",
                site.cluster.members().stream().map(LocalServer::endpoint).collect(Collectors.joining(",")));
    }

    private void startSecured(int members, String... flags) throws Exception {
        start(members, flags);
        site.withUsers();
        environment.put("ETCDCTL_USER", "root:root-secret");
    }

    /** Runs a command in this JVM, and confirms its question. */
    private ProgramResult run(String command, Map<String, String> variables) throws InterruptedException {
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(variables);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        var context = new ProcessContext(new ByteArrayInputStream("y\n".getBytes(UTF_8)), out, err, all, Set.of());
        List<String> words = ShellWords.split(command);
        int status = words.remove(0).equals("etcdctl")
                ? new Etcdctl(context).run(words)
                : new PharosProgram(context).run(words);
        return new ProgramResult(status, out.toString(UTF_8), err.toString(UTF_8));
    }

    private String succeed(String command, Map<String, String> variables) throws InterruptedException {
        ProgramResult result = run(command, variables);
        assertThat(result.status()).as("%s: %s", command, result).isZero();
        return result.out();
    }

    private String succeed(String command) throws InterruptedException {
        return succeed(command, Map.of());
    }

    private String errorOf(String command, Map<String, String> variables) throws InterruptedException {
        ProgramResult result = run(command, variables);
        assertThat(result.status()).as("%s: %s", command, result).isNotZero();
        return result.err();
    }

    /** Repeats a change of the membership while the members have been connected only for a few seconds. */
    private void changeMembers(String command) throws InterruptedException {
        Await.until(command, () -> {
            ProgramResult result = run(command, Map.of());
            assertThat(result.status() == 0 || result.err().contains("unhealthy cluster"))
                    .as("%s: %s", command, result)
                    .isTrue();
            return result.status() == 0;
        });
    }

    /** Runs a command line that needs a real shell. */
    private void succeedInShell(String line) throws Exception {
        String etcdctl = "etcdctl() { " + TestJvm.shellCommand(EtcdctlMain.class.getName()) + " \"$@\"; }\n";
        String bash = Prerequisites.program("/bin/bash").toString();
        ProcessBuilder builder = new ProcessBuilder(bash, "-c", etcdctl + line).redirectErrorStream(true);
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment().putAll(environment);
        Process shell = builder.start();
        String output = new String(shell.getInputStream().readAllBytes(), UTF_8);
        assertThat(shell.waitFor()).as("%s: %s", line, output).isZero();
    }

    /** Repeats a query until its output recommends a command, and returns that command. */
    private String awaitCommand(String query, String firstWords) throws InterruptedException {
        StringBuilder output = new StringBuilder();
        Await.until(
                query + " recommends " + firstWords,
                () -> output.append(run(query, Map.of()).out()).indexOf(firstWords) >= 0);
        return commandIn(output.toString(), firstWords);
    }

    private Map<String, JsonObject> problems(String flags) throws InterruptedException {
        ProgramResult result = run("pharos doctor -o json " + flags, Map.of());
        assertThat(result.out()).as(result.err()).startsWith("{");
        return OperatedCluster.index(JsonParser.parseString(result.out()).getAsJsonObject(), "problems", "code");
    }

    /** Waits until the doctor finds a problem, and returns a field of it. */
    private String awaitProblem(String flags, String code, String field) throws InterruptedException {
        Map<String, JsonObject> found = new HashMap<>();
        Await.until("the doctor finds " + code, () -> {
            found.putAll(problems(flags));
            return found.containsKey(code);
        });
        return found.get(code).get(field).getAsString();
    }

    private void awaitEnd(String flags, String code) throws InterruptedException {
        Await.until(code + " ends", () -> !problems(flags).containsKey(code));
    }

    private static String idOf(LocalServer member) {
        return Long.toHexString(member.server().memberId());
    }

    @Test
    @Tag("long")
    void the_compaction_frees_a_store_that_is_nearly_full_or_full() throws Exception {
        startSecured(1, "--quota-backend-bytes=1000000");
        Kv kv = site.connect("root", 1).kv();
        String value = "v".repeat(50_000);
        Await.until(() -> catchThrowable(() -> kv.put("big", value)) != null);
        String command = awaitProblem("--quick", "alarm-nospace", "command");
        assertThat(command).startsWith(awaitProblem("--quick", "quota-nearly-full", "command") + " && ");
        kv.delete("big");
        succeedInShell(command);

        kv.put("big", value);
        awaitEnd("--quick", "alarm-nospace");
        awaitEnd("--quick", "quota-nearly-full");
    }

    @Test
    @Tag("long")
    void the_leadership_leaves_a_slow_disk_and_members_that_are_missing_are_removed() throws Exception {
        startSecured(3);
        LocalServer slow = site.cluster.leader();
        LocalServer other = site.cluster.followers().get(0);
        // A failpoint would slow all disks of this JVM. ClusterRulesTest checks these details.
        Map<String, Object> details = Map.of("leaderUrl", slow.clientUrl(), "otherId", idOf(other));
        succeedInShell(ClusterProblem.warning(ProblemKind.DISK_SLOW, details).command());
        Await.until(() -> site.cluster.leader().equals(other));

        changeMembers("etcdctl member add absent --learner --peer-urls http://127.0.0.1:" + FreePort.next());
        succeed(awaitProblem("--quick", "member-not-started", "command"));
        awaitEnd("--quick", "member-not-started");

        slow.stop();
        succeed(commandIn(awaitProblem("--quick", "member-unreachable", "step"), "pharos cluster remove"));
        awaitEnd("--quick", "member-unreachable");
        assertThat(succeed("etcdctl member list")).hasLineCount(2);
    }

    @Test
    @Tag("long")
    void a_member_with_other_data_is_removed_although_the_alarm_rejects_writes() throws Exception {
        startSecured(3, "--corrupt-check-time=200ms");
        LocalServer corrupt = site.cluster.followers().get(0);
        Kv kv = site.connect("root", site.cluster.members().indexOf(corrupt) + 1)
                .kv();
        kv.put("a", "1");
        kv.get("a");
        corrupt.stop();
        changeFirstValue(corrupt);
        corrupt.start();
        // A member that removes itself may stop before it responds.
        environment.put("ETCDCTL_ENDPOINTS", site.cluster.leader().endpoint());
        awaitProblem("--quick", "alarm-corrupt", "command");

        changeMembers(awaitProblem("", "data-differs", "command"));
        corrupt.stop();

        // A check that began before the removal can raise the alarm once more.
        Await.until(() -> {
            succeed("etcdctl alarm disarm");
            return run("etcdctl put b 1", Map.of()).status() == 0;
        });
        assertThat(succeed("etcdctl get a --print-value-only")).isEqualTo("1\n");
        assertThat(succeed("etcdctl member list")).hasLineCount(2).doesNotContain(corrupt.peerUrl());
    }

    @Test
    @Tag("long")
    void a_member_that_was_restored_alone_rejoins_its_cluster() throws Exception {
        startSecured(3);
        LocalServer restored = site.cluster.followers().get(0);
        String founders = site.cluster.members().stream()
                .map(member -> member.address().name() + "=" + member.peerUrl())
                .collect(Collectors.joining(","));
        environment.put("ETCDCTL_ENDPOINTS", site.cluster.leader().endpoint());
        succeed("etcdctl snapshot save " + folder.resolve("backup"));
        succeed("etcdctl put later 1");
        restored.stop();
        DurableDirectories.remove(restored.dataDir());
        succeed("pharos restore --lease-wait 0s --from %s --data-dir %s --initial-cluster %s"
                .formatted(folder.resolve("backup"), folder.resolve("restored"), founders));
        Files.move(folder.resolve("restored").resolve(restored.address().name()), restored.dataDir());

        String message = catchThrowable(restored::start).getMessage();
        changeMembers(commandIn(message, "etcdctl member remove"));
        changeMembers(commandIn(message, "etcdctl member add"));
        DurableDirectories.remove(restored.dataDir());
        restored.start("--initial-cluster-state=existing");

        assertThat(succeed("etcdctl get later", Map.of("ETCDCTL_ENDPOINTS", restored.endpoint())))
                .contains("later");
    }

    private static void changeFirstValue(LocalServer stopped) {
        Path store = DataDir.at(stopped.dataDir(), Optional.empty()).store();
        try (Backend backend = Backend.open(store, BackendOptions.defaults())) {
            RowBatch batch = backend.newBatch();
            try (BackendCursor rows = backend.scan(ColumnFamily.HISTORY)) {
                assertThat(rows.next()).isTrue();
                byte[] record = rows.value();
                record[record.length - 1]++;
                batch.put(ColumnFamily.HISTORY, rows.key(), record);
            }
            backend.write(batch);
            backend.flush();
        }
    }

    @Test
    void authentication_and_a_quota_meet_the_requirements_for_production() throws Exception {
        start(1);
        site.addUser("legacy", "legacy/");
        succeed("etcdctl user add root:root-secret");
        succeed("etcdctl user grant-role root root");
        String flags = "--quick --production";

        succeed(awaitProblem(flags, "auth-off", "command"));
        assertThat(errorOf("etcdctl put a 1", Map.of())).contains("user name is empty");
        environment.put("ETCDCTL_USER", "root:root-secret");
        awaitEnd(flags, "auth-off");

        succeed(awaitProblem(flags, "quota-missing", "command").replace("NAME", "legacy"));
        awaitEnd(flags, "quota-missing");
    }

    private Map<String, String> addApplication(String name, String flags) throws InterruptedException {
        return Map.of("PHAROS_CREDENTIALS", site.addApplication(name, flags).toString());
    }

    @Test
    void an_application_gets_each_kind_of_access_that_it_was_denied() throws Exception {
        startSecured(1);
        Map<String, String> shop = addApplication("shop", "");
        for (String call : List.of(
                "get discovery/stock/ --prefix",
                "put discovery.consumers/cart/shop/a 1",
                "put discovery/admin/instances/a 1",
                "get discovery/ --prefix",
                "put shared/mail/a 1",
                "put config/stock/a 1",
                "put config.history/cart/a 1",
                "get sites/far/discovery/stock/ --prefix",
                "put sites/near/discovery/a 1",
                "get legacy/a",
                "put legacy/a 1",
                "put 'two words/a' 1",
                "put plain 1")) {
            succeed(commandIn(errorOf("etcdctl " + call, shop), "pharos apps add"));
            succeed("etcdctl " + call, shop);
        }

        succeed("etcdctl role revoke-permission shop apps/shop/ --prefix");
        succeed(commandIn(errorOf("pharos apps add shop", Map.of()), "etcdctl role grant-permission"));
        succeed("etcdctl put apps/shop/a 1", shop);
        succeed("pharos apps add shop");
    }

    @Test
    void a_pipeline_gets_the_configuration_that_it_was_denied() throws Exception {
        startSecured(1);
        Map<String, String> pipeline = addApplication("ci", "");

        succeed(commandIn(errorOf("pharos config history", pipeline), "pharos apps add")
                .replace("NAME", "ci")
                .replace("APPLICATION", "orders"));
        succeed("pharos config history", pipeline);

        String history = "pharos config history stock";
        succeed(commandIn(errorOf(history, pipeline), "pharos apps add").replace("PIPELINE", "ci"));
        succeed(history, pipeline);
    }

    @Test
    void lost_credentials_are_replaced_and_the_data_of_a_removed_application_is_deleted() throws Exception {
        startSecured(1);
        Map<String, String> lost = addApplication("shop", "");
        Path file = folder.resolve("new credentials");
        Map<String, String> renewed = Map.of("PHAROS_CREDENTIALS", file.toString());

        String rotation =
                commandIn(errorOf("pharos apps add shop --out '" + file + "'", Map.of()), "pharos apps rotate");
        assertThat(rotation)
                .as("no secret is written into the working directory")
                .contains("--out");
        succeed(commandIn(succeed(rotation), "pharos apps rotate"));
        succeed("etcdctl put apps/shop/a 1", renewed);
        assertThat(errorOf("etcdctl get apps/shop/a", lost)).contains("authentication failed");

        String retirement = "pharos apps rotate shop --retire";
        succeed(commandIn(errorOf(retirement, Map.of()), "pharos apps rotate").replace("FILE", "'" + file + "'"));
        succeed(retirement);

        succeed("etcdctl put apps/shop-admin/a 1");
        succeed(commandIn(succeed("pharos apps remove shop"), "etcdctl del"));
        assertThat(succeed("etcdctl get apps/ --prefix --keys-only").strip()).isEqualTo("apps/shop-admin/a");
    }

    @Test
    void a_user_that_is_no_application_gets_the_permissions_to_find_and_register_a_service() throws Exception {
        startSecured(1);
        site.addUser("legacy");
        succeed("etcdctl role add plain");
        succeed("etcdctl user grant-role legacy plain");
        succeed("etcdctl user revoke-role legacy legacy");
        succeed("etcdctl role delete legacy");
        Client client = site.connect("legacy", 1);
        DiscoveryClient discovery = resources.push(
                DiscoveryClient.of(client, DiscoveryOptions.defaults().withoutDrainAcks()));

        Registration registration = discovery.register(RegistrationRequest.of("orders")
                .withHost("10.0.0.7")
                .withPort("http", 80)
                .withDrainTimeout(Duration.ZERO));
        Await.until(() -> registration.state() == RegistrationState.REJECTED);
        grant(registration.diagnose().join().getMessage(), "plain");
        registration.awaitRegistered(Await.TIMEOUT);

        ServiceView orders = discovery.service("orders");
        grant(orders.explain().join().getMessage(), "plain");
        orders.awaitPick(Await.TIMEOUT);
    }

    @Test
    void a_grant_that_leaves_more_access_than_it_names_says_so() throws Exception {
        startSecured(1);
        succeed("etcdctl role add team");
        succeed("etcdctl role grant-permission team read a");
        succeed("etcdctl role grant-permission team readwrite a --prefix");
        String grant = "etcdctl role grant-permission team read a --prefix";

        assertThat(run(grant, Map.of()).err()).contains("earlier READWRITE");

        succeed("etcdctl role revoke-permission team a --prefix");
        assertThat(run(grant, Map.of()).err()).isEmpty();
    }

    private void grant(String message, String role) throws InterruptedException {
        succeed(commandIn(message, "etcdctl role grant-permission").replace("ROLE", role));
    }

    /** Pharos explains a denial itself, so {@code etcdctl} gives this hint only for etcd. */
    @Test
    @Tag("long")
    void a_user_of_etcd_gets_the_permission_that_it_was_denied_and_keeps_the_others() throws Exception {
        EtcdProcess.requireInstalled();
        EtcdProcess etcd = resources.push(
                EtcdProcess.builder(folder).flags("--bcrypt-cost=4").start());
        TestApplications.secure(etcd.endpoint()).close();
        environment.put("ETCDCTL_ENDPOINTS", etcd.endpoint());
        environment.put("ETCDCTL_USER", "root:" + TestApplications.passwordOf("root"));
        for (String setup : List.of("user add ann:secret", "role add team", "user grant-role ann team")) {
            succeed("etcdctl " + setup);
        }
        Map<String, String> ann = Map.of("ETCDCTL_USER", "ann:secret");
        List<String> calls = List.of(
                "get a",
                "put a 1",
                "put 'two words' 1",
                "get b/ --prefix",
                "del c/ --prefix",
                "get d f",
                "get x --from-key");

        for (String call : calls) {
            grant(errorOf("etcdctl " + call, ann), "team");
        }

        for (String call : calls) {
            succeed("etcdctl " + call, ann);
        }
    }

    /** Starts an agent as a process with the application {@code agent}, which ends with the test at the latest. */
    private Process startAgent(String... flags) throws IOException {
        List<String> command = new ArrayList<>(TestJvm.program("dev.pharos.agent.AgentMain", "-Xmx192m"));
        command.addAll(List.of(
                "--credentials=" + site.credentials("agent"),
                "--listen-addr=" + FreePort.next(),
                "--dns-addr=" + FreePort.nextWithUdp(),
                "--data-dir=" + folder.resolve("agent"),
                "--services-dir=" + Files.createDirectories(folder.resolve("services.d")),
                "--advertise-host=127.0.0.1"));
        command.addAll(List.of(flags));
        Process agent = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("agent.log").toFile())
                .start();
        resources.push((AutoCloseable) () -> agent.destroyForcibly().waitFor());
        return agent;
    }

    @Test
    @Tag("long")
    void an_agent_registers_a_definition_and_a_virtual_address_that_were_denied() throws Exception {
        startSecured(1);
        site.addUser("orders");
        site.addApplication("agent", "--preset agent");
        int http = FreePort.next();
        // The agent's own port passes the default health check.
        Files.writeString(
                Files.createDirectories(folder.resolve("services.d")).resolve("legacy.yaml"),
                "name: legacy\nport: " + http);
        int eureka = FreePort.next();
        startAgent("--http-addr=" + http, "--eureka-addr=" + eureka);

        String doctor = "doctor --agent :" + http;
        succeed(awaitCommand("pharos " + doctor, "pharos apps add AGENT")
                .replace("AGENT", "agent")
                .replace("SERVICE", "legacy"));
        Await.until(() -> site.run(doctor).status() == 0);
        assertThat(succeed("pharos services list legacy")).contains("127.0.0.1");

        HttpClient client = HttpClient.newHttpClient();
        HttpRequest registration = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + eureka + "/eureka/apps/ORDERS"))
                .header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString("orders:orders-secret".getBytes(UTF_8)))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("""
                        {"instance":{"instanceId":"a","app":"ORDERS","hostName":"a","ipAddr":"10.0.0.1",
                        "vipAddress":"shop","port":{"$":80},"dataCenterInfo":{"name":"MyOwn"}}}"""))
                .build();
        String denial =
                client.send(registration, HttpResponse.BodyHandlers.ofString()).body();
        succeed(commandIn(denial, "pharos services settings").replace("NAME,NAME", "shop"));
        Await.until(() ->
                client.send(registration, HttpResponse.BodyHandlers.ofString()).statusCode() == 204);
    }

    @Test
    @Tag("long")
    void a_site_that_has_moved_is_copied_once_it_is_accepted() throws Exception {
        startSecured(1);
        site.addApplication("agent", "--preset agent --imports far");
        Process agent = importFromNewCluster("before");
        awaitCopy("before");
        agent.destroy();
        agent.waitFor();

        importFromNewCluster("after");
        succeed(awaitCommand("pharos sites list", "pharos sites accept"));

        awaitCopy("after");
    }

    private Process importFromNewCluster(String value) throws Exception {
        OperatedCluster source = resources.push(new OperatedCluster(folder.resolve(value), 1));
        source.connect("", 1).kv().put("config/a", value);
        return startAgent(
                "--http-addr=" + FreePort.next(),
                "--site=near",
                "--import=far=" + source.member(1).endpoint(),
                "--import-prefix=far=config/");
    }

    private void awaitCopy(String value) throws InterruptedException {
        Await.until(() -> succeed("etcdctl get sites/far/config/a").contains(value));
    }
}
