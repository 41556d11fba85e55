package dev.pharos.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.app.Pharos;
import dev.pharos.app.PharosOptions;
import dev.pharos.cli.etcd.Etcdctl;
import dev.pharos.cli.frame.ProcessContext;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.client.Client;
import dev.pharos.client.internal.CredentialsFile;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationState;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.TestApplications;
import dev.pharos.testservers.TestServer;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code pharos apps} and the entry point, with Pharos and with etcd. */
@EveryServer
final class AppsCommandsTest {
    private static final Duration TIMEOUT = Await.TIMEOUT;

    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    private final TestServer server;

    @TempDir
    private Path folder;

    AppsCommandsTest(TestServer server) {
        this.server = server;
        TestApplications.secure(server.endpoint()).close();
    }

    private Map<String, String> asRoot() {
        return Map.of(
                "ETCDCTL_ENDPOINTS", server.endpoint(), "ETCDCTL_USER", "root:" + TestApplications.passwordOf("root"));
    }

    private ProgramResult run(String words) throws InterruptedException {
        return ServicesCommandsTest.pharos(asRoot(), words.split(" "));
    }

    private String succeed(String words) throws InterruptedException {
        ProgramResult result = run(words);
        assertThat(result.status()).as(result.toString()).isZero();
        return result.out();
    }

    private Path fileOf(String name) {
        return folder.resolve(name + ".credentials");
    }

    private Pharos add(String name, String flags) throws InterruptedException {
        succeed("apps add " + name + " --out " + fileOf(name) + flags);
        return connect(name, fileOf(name));
    }

    private Pharos connect(String name, Path file) {
        return resources.push(Pharos.connect(name, Client.builder().credentialsFile(file), PharosOptions.defaults()));
    }

    private static void assertDenied(ThrowingCallable call) {
        assertThatThrownBy(call).hasMessageContaining("permission denied");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses POSIX permissions or links")
    void an_application_reaches_only_its_own_keys() throws Exception {
        Kv shop = add("shop", " --calls stock").client().kv();

        assertThat(Files.getPosixFilePermissions(fileOf("shop")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        shop.put("apps/shop/a", "");
        for (String key : List.of(
                "apps/shop-admin/a",
                "discovery/stock/instances/a",
                "discovery/shop/settings",
                "discovery.consumers/stock/other/a",
                "config/shop/a",
                "config/application/a",
                "pharos.quotas/user/shop")) {
            assertDenied(() -> shop.put(key, ""));
        }
        assertDenied(() -> shop.get("config/shop-admin/application.yml"));
        assertThatThrownBy(() -> connect("stock", fileOf("shop"))).hasMessageContaining("credentials of shop");
    }

    @Test
    void the_health_status_names_the_commands_that_repair_it() throws Exception {
        Pharos web = add("web", "");
        assertThat(web.health().problems()).isEmpty();

        ServiceView cart = web.discovery().service("cart");
        assertDenied(() -> web.shared("mail").queue("out").add("hello"));
        Await.until(() -> web.health().problems().size() == 2);
        for (String problem : web.health().problems()) {
            succeed(problem.replaceFirst(".* run: pharos ", ""));
        }

        assertThat(web.health().problems()).isEmpty();
        web.shared("mail").queue("out").add("hello");
        Await.until(cart::isReady);
    }

    @Test
    void a_denied_registration_names_the_command_that_allows_it() throws Exception {
        Registration registration = add("portal", "").discovery().register("portal-admin", 8080, TIMEOUT);
        Await.until(() -> registration.state() == RegistrationState.REJECTED);

        succeed(registration.diagnose().join().getMessage().replaceFirst(".* run: pharos ", ""));

        registration.awaitRegistered(TIMEOUT);
    }

    @Test
    void a_queue_or_topic_cannot_lie_among_the_keys_of_another() throws Exception {
        Pharos sorter = add("sorter", "");

        assertThatThrownBy(() -> sorter.queue("work/i")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> sorter.topic("news/m/1")).isInstanceOf(IllegalArgumentException.class);
        sorter.queue("w/items").add("inner");
        assertThat(sorter.queue("w").sizes().unfinished()).isZero();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses POSIX permissions or links")
    void a_rotation_keeps_locks_and_watches_and_then_revokes_the_old_credentials() throws Exception {
        Pharos billing = add("billing", "");
        Path old = Files.copy(fileOf("billing"), folder.resolve("old"));
        LockHandle lock = billing.lock("run").acquire(TIMEOUT);
        PrefixCache data = resources.push(billing.cache(""));
        data.sync();

        assertThat(run("apps rotate billing --retire --yes").err()).contains("nothing was retired");
        Files.setPosixFilePermissions(fileOf("billing"), PosixFilePermissions.fromString("rw-r--r--"));
        succeed("apps rotate billing --out " + fileOf("billing"));
        assertThat(Files.getPosixFilePermissions(fileOf("billing")))
                .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        Await.until(() -> billing.client().user().equals(Optional.of("billing@2")));
        Pharos late = connect("billing", old);
        assertThat(late.health().problems()).isEmpty();
        succeed("apps rotate billing --retire --yes");

        assertThat(late.health().toString()).contains("authentication failed");
        billing.client().leases().renew(billing.session().lease().id());
        lock.commit(Txn.of(Put.of(billing.key("a"), "1")));
        Await.until(() -> data.snapshot().size() == 1);
        assertThat(lock.isHeld()).isTrue();
        assertThat(run("quota list").out()).doesNotContain("no effect");
    }

    @Test
    void a_rotation_replaces_the_addresses_of_former_members_but_not_a_load_balancer() throws Exception {
        Path file = fileOf("mobile");
        succeed("apps add mobile --out " + file);
        CredentialsFile issued = CredentialsFile.read(file);
        Files.writeString(
                file,
                Files.readString(file)
                        .replace(issued.value("endpoints").orElseThrow(), "http://127.0.0.1:1")
                        .replaceFirst("cluster=.*", "cluster=1234"));

        succeed("apps rotate mobile --out " + file);
        assertThat(CredentialsFile.read(file).endpoints()).isEqualTo(issued.endpoints());
        assertThat(CredentialsFile.read(file).value("cluster")).isEqualTo(issued.value("cluster"));

        Files.writeString(file, Files.readString(file).replaceFirst("endpoints=.*", "endpoints=http://balancer:1"));
        assertThat(run("apps rotate mobile --out " + file).err()).contains("keeps its endpoints");
        assertThat(CredentialsFile.read(file).value("endpoints")).hasValue("http://balancer:1");
    }

    @Test
    void a_client_follows_the_endpoints_in_its_file_and_ignores_a_broken_file() throws Exception {
        FaultInjectingProxy former = resources.push(FaultInjectingProxy.forServer(server.endpoint()));
        Pharos mover = add("mover", " --advertise-endpoints " + former.endpoint());
        String content = Files.readString(fileOf("mover"));
        Files.writeString(fileOf("mover"), "half");
        Await.until(() -> mover.health().toString().contains("cannot use the credentials file"));
        mover.value("a").forceSet("1");

        former.block();
        Files.writeString(fileOf("mover"), content.replace(former.endpoint(), server.endpoint()));
        Await.until(() -> mover.health().isHealthy());
    }

    @Test
    void applying_a_file_also_removes_permissions_and_extends_the_proxies() throws Exception {
        Kv edge = add("edge", " --preset haproxy-template").client().kv();
        Kv search = add("search", " --calls index --shares crawl").client().kv();
        Path file =
                Files.writeString(folder.resolve("apps.yml"), "applications:\n  search: {calls: [index]}\n  index:");
        String apply = "apps apply " + file + " --out " + folder;

        assertThat(run(apply).out()).contains("- readwrite shared/crawl/", "create the application");
        search.put("shared/crawl/a", "");
        succeed(apply + " --yes");

        assertDenied(() -> search.put("shared/crawl/a", ""));
        edge.put("discovery.consumers/index/edge/a", "");
        assertDenied(() -> edge.put("discovery.consumers/index/search/a", ""));
        assertThat(succeed(apply)).isEqualTo("Nothing was changed.\n");
        assertThat(succeed("apps show search")).containsPattern("calls +index");

        Pharos index = connect("index", fileOf("index"));
        index.value("a").forceSet("1");
        assertThat(succeed("apps remove index --yes")).contains("del --prefix apps/index/");
        assertThat(index.health().isHealthy()).isFalse();
        assertThat(succeed("apps list")).contains("\nsearch ").doesNotContain("\nindex ");
    }

    @Test
    void a_mistake_neither_widens_a_role_nor_destroys_a_secret() throws Exception {
        for (String words : List.of(
                "root",
                "application",
                "a b",
                "a/b",
                "a@2",
                "a --keys x,",
                "a --keys app",
                "a --reads config/b",
                "a --calls ../",
                "a --preset pipeline")) {
            assertThat(run("apps add " + words).status()).as(words).isEqualTo(128);
        }
        add("first", "");
        String secret = Files.readString(fileOf("first"));

        succeed("apps add first --out " + fileOf("first"));
        assertThat(run("apps add second --out " + fileOf("first")).status()).isOne();
        assertThat(run("apps add first --out " + fileOf("lost")).err()).contains("pharos apps rotate first");
        assertThat(run("apps add first --preset backup").err()).contains("nothing was" + " changed");
        assertThat(fileOf("first")).hasContent(secret);
        assertThat(succeed("apps list")).doesNotContain("second");
    }

    @Test
    void etcdctl_prefers_the_file_to_the_identity_of_its_shell() throws Exception {
        add("script", "");
        Map<String, String> environment = new HashMap<>(asRoot());
        environment.put("PHAROS_CREDENTIALS", fileOf("script").toString());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (String key : List.of("apps/script/a", "elsewhere")) {
            new Etcdctl(new ProcessContext(InputStream.nullInputStream(), out, out, environment, Set.of()))
                    .run(List.of("put", key, "1"));
        }
        assertThat(out.toString(UTF_8)).startsWith("OK\n").contains("permission denied");
    }

    @Test
    void closing_deregisters_and_lets_a_worker_finish_before_the_session_ends() throws Exception {
        Pharos mailer = add("mailer", "");
        Pharos other = connect("mailer", fileOf("mailer"));
        mailer.discovery().register("mailer", 25, Duration.ofMinutes(10)).awaitRegistered(TIMEOUT);
        CountDownLatch started = new CountDownLatch(1);
        CountDownLatch mayFinish = new CountDownLatch(1);
        mailer.queue("out").add("hello");
        mailer.queue("out").startWorkers(1, item -> {
            started.countDown();
            mayFinish.await();
            item.ack(Txn.of(Put.of(mailer.key("sent"), "1")));
        });
        started.await();

        CompletableFuture<Void> closed = CompletableFuture.runAsync(mailer::close);
        Await.until(() -> other.client()
                        .kv()
                        .get(Get.prefix("discovery/mailer/instances/"))
                        .count()
                == 0);
        mayFinish.countDown();
        closed.get();
        assertThat(other.value("sent").get().orElseThrow().value()).isEqualTo("1");
    }
}
