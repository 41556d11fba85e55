package dev.pharos.console.browser;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.kv.Put;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.tls.TestCertificate;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Cookie;
import org.openqa.selenium.Keys;

/** The console of a cluster with authentication. */
@Tag("long")
class UsersTest {
    @Test
    @Tag("nightly")
    void root_sets_up_a_user_who_then_sees_what_its_one_role_allows(@TempDir Path folder) throws Exception {
        try (Browser browser = Browser.start();
                LocalCluster cluster = LocalCluster.start(folder);
                Shop shop = new Shop(connectAsRoot(cluster)).stock()) {
            long lease = shop.client.leases().keepAlive(Shop.TTL).id();
            shop.client.kv().put(Put.of("config/orders/features", "wish-list").withLease(lease));
            enableAuth(shop.client);
            browser.open(cluster.clientUrl(), "access");
            browser.logIn("root", "wrong");
            browser.awaitText("Incorrect user name or password");
            browser.assertAccessible();
            browser.screenshot("login");
            browser.logIn("root", "secret");
            addUser(browser);
            browser.click("Log out (root)");
            browser.awaitText("Log in to Pharos");
            assertThat(browser.driver().manage().getCookies()).isEmpty();

            browser.open(cluster.clientUrl(), "services");
            browser.logIn("ada", "lovelace");
            browser.awaitText("orders 3 / 3");
            assertThat(browser.text()).doesNotContain("payments");
            assertThat(browser.run("return document.cookie")).isEqualTo("");
            assertThat(browser.driver().manage().getCookies())
                    .singleElement()
                    .matches(Cookie::isHttpOnly)
                    .matches(cookie -> cookie.getPath().equals("/ui"));
            visitAllPagesAsAda(browser, cluster.clientUrl());
            assertThat(browser.errors()).isEmpty();
        }
    }

    /** An anonymous client could not renew its leases once authentication is enabled, so its instances would expire. */
    private static Client connectAsRoot(LocalCluster cluster) {
        return Client.builder()
                .endpoints(List.of(cluster.endpoint()))
                .credentials(new Credentials.UserPassword("root", "secret"))
                .build();
    }

    private static void enableAuth(Client client) {
        AuthRpc auth = client.rpc().auth();
        auth.addUser(
                        AuthUserAddRequest.newBuilder()
                                .setName("root")
                                .setPassword("secret")
                                .build(),
                        Shop.TTL)
                .join();
        auth.grantRole(
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser("root")
                                .setRole("root")
                                .build(),
                        Shop.TTL)
                .join();
        auth.enable(AuthEnableRequest.getDefaultInstance(), Shop.TTL).join();
    }

    private static void addUser(Browser browser) throws IOException {
        browser.click("Allow changes");
        browser.click("New role");
        browser.type("Name", "checkout");
        browser.confirm("Create");
        for (String prefix : List.of("discovery/orders/", "config/", "discovery/payments/")) {
            browser.clickInRow("checkout", "Grant a permission");
            browser.choose(prefix.equals("config/") ? "read" : "read and write");
            browser.type("Key", prefix);
            browser.confirm("Apply");
        }
        browser.click("Revoke keys with prefix discovery/payments/ from checkout");
        browser.confirm("Revoke");
        browser.click("New user");
        browser.type("Name", "ada");
        browser.type("Password", "lovelace");
        browser.confirm("Create");
        browser.clickInRow("ada", "Grant a role");
        browser.choose("checkout");
        browser.confirm("Apply");
        browser.type("User", "ada");
        browser.type("Key", "config/orders/database", Keys.ENTER);
        browser.awaitText("may read through the role checkout", "may not write not granted by any role");
        browser.awaitNoText("Done:");
        browser.assertAccessible();
        browser.screenshot("access-root");
    }

    private static void visitAllPagesAsAda(Browser browser, String url) {
        browser.open(url, "services?service=orders");
        browser.click("Allow changes");
        browser.clickInRow("10.0.1.11", "Drain");
        browser.confirm("Apply");
        browser.awaitText("draining set by an operator");
        browser.click("Overview");
        browser.awaitText("does not require a certificate", "Keys 6");
        browser.click("Locks and queues");
        browser.awaitText("There are no active locks");
        browser.click("Leases");
        // The instances of all services share one lease, which Ada can't see because it has keys of other services.
        browser.awaitText("config/orders/features");
        assertThat(browser.text()).doesNotContain("discovery/", "locks/");
        browser.click("HAProxy");
        browser.awaitText("No proxy publishes");
        browser.click("Access");
        browser.awaitText("You see your own user", "ada checkout");
        assertThat(browser.text()).doesNotContain("New user", "root root");
        browser.click("Keys");
        browser.awaitMatch("or value config/ 2 keys discovery/ 4 keys Language");
        browser.click("config/");
        browser.click("orders/");
        browser.click("database");
        browser.awaitText("db-2.internal");
        assertThat(browser.text()).doesNotContain("Edit");
    }

    @Test
    void a_jwt_that_a_change_of_roles_has_outdated_is_replaced_over_tls(@TempDir Path folder) throws Exception {
        Browser.requireInstalled();
        TestCertificate certificate = TestCertificate.create(folder, "server");
        Path key = Files.writeString(folder.resolve("jwt"), "0123456789abcdef0123456789abcdef");
        try (Browser browser = Browser.start();
                LocalCluster cluster = LocalCluster.start(
                        folder.resolve("data"),
                        "--cert-file=" + certificate.file(),
                        "--key-file=" + certificate.key(),
                        "--auth-token=jwt,sign-method=HS256,priv-key=" + key);
                Client client = Client.builder()
                        .environment(Map.of(
                                "ETCDCTL_ENDPOINTS",
                                cluster.clientUrl(),
                                "ETCDCTL_CACERT",
                                certificate.file().toString()))
                        .build()) {
            browser.open(cluster.clientUrl(), "access");
            browser.awaitText("Authentication is disabled");
            enableAuth(client);
            browser.logIn("root", "secret");
            browser.click("Allow changes");
            for (String role : List.of("first", "second")) {
                browser.click("New role");
                browser.type("Name", role);
                browser.confirm("Create");
                browser.awaitText(role + " none");
            }
            assertThat(browser.driver().manage().getCookies()).singleElement().matches(Cookie::isSecure);
        }
    }

    @Test
    void you_can_log_in_to_see_why_there_is_no_leader(@TempDir Path folder) throws InterruptedException {
        try (Browser browser = Browser.start();
                LocalCluster cluster = LocalCluster.start(folder, 2);
                Client client = Client.connect(cluster.leader().endpoint())) {
            enableAuth(client);
            String url = cluster.leader().clientUrl();
            cluster.followers().get(0).stop();
            browser.open(url, "overview");
            browser.logIn("root", "wrong");
            browser.awaitText("Incorrect user name or password");
            browser.logIn("root", "secret");
            browser.awaitText("The cluster has no leader", "Log out (root)");
        }
    }

    @Test
    void a_rebound_name_gets_no_console(@TempDir Path folder) throws InterruptedException {
        try (Browser browser = Browser.start();
                LocalCluster cluster = LocalCluster.start(folder)) {
            browser.open(cluster.clientUrl().replace("127.0.0.1", "rebound.example"), "keys");
            browser.awaitText("DNS rebinding", "--host-whitelist");
        }
    }
}
