package dev.pharos.console.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.tls.TestCertificate;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster fails while somebody watches. */
@Tag("nightly")
class FailuresTest {
    @Test
    void a_killed_member_a_lost_quorum_and_their_return_show_without_a_reload(@TempDir Path folder) throws Exception {
        try (Browser browser = Browser.start();
                LocalCluster cluster = LocalCluster.start(folder, 3);
                Shop shop = new Shop(cluster.member(1).endpoint()).stock()) {
            LocalServer victim = cluster.member(2);
            String name = victim.address().name();
            String beforeTheKill;
            try (ChildJvm process = ChildJvm.takeOver(victim)) {
                browser.open(cluster.member(1).clientUrl(), "overview");
                browser.awaitText("The cluster is healthy", "3 / 3 failures tolerated: 1");
                Await.until(
                        () -> {
                            IntStream.range(0, 20).forEach(i -> shop.valueOf("config/orders/database"));
                            return hasLongLine(browser) && browser.text().contains("(median ");
                        },
                        () -> "expected traffic in: " + browser.text());
                beforeTheKill = Instant.now().toString();
                process.kill();
            }
            browser.awaitText(
                    "Member " + name + " is unreachable",
                    "2 / 3 one more failure stops the cluster",
                    name + " became unreachable");
            browser.awaitNoText("no leader");
            browser.assertAccessible();
            browser.screenshot("overview-member-down");

            cluster.member(0).stop();
            browser.awaitText("The cluster has no leader", "the data may be out of date", "no quorum");
            browser.screenshot("overview-no-quorum");
            browser.click("Services");
            browser.awaitText("payments", "the data may be out of date");
            browser.open(cluster.member(1).clientUrl(), "overview?time=" + beforeTheKill);
            browser.awaitText("No known problems at this time", "3 / 3");
            browser.click("Back to now");

            cluster.member(0).start();
            victim.start();
            browser.awaitText("The cluster is healthy", "3 / 3");
            assertThat(browser.errors()).isEmpty();
        }
    }

    @Test
    void the_page_outlives_its_own_member_and_the_times_of_revisions_outlive_a_kill(@TempDir Path folder)
            throws Exception {
        try (Browser browser = Browser.start();
                LocalCluster cluster = LocalCluster.start(folder, 3);
                Shop shop = new Shop(cluster.member(1).endpoint())) {
            LocalServer own = cluster.member(2);
            try (ChildJvm process = ChildJvm.takeOver(own)) {
                Await.until(() -> servesConsole(own), () -> "the member doesn't start");
                browser.open(own.clientUrl(), "keys?key=greeting");
                browser.awaitText("This key does not exist");
                browser.awaitNoText("no leader");
                shop.client.kv().put("greeting", "hello");
                browser.awaitMatch("hello .* seconds ago created");
                process.signal("STOP");
                browser.awaitText("Not connected");
                process.signal("CONT");
                browser.awaitNoText("Not connected");
                process.kill();
            }
            browser.awaitText(
                    "Not connected", "No response from this member since", "Try another member: http://", "hello");

            own.start();
            browser.awaitNoText("No response");
            shop.client.kv().put("greeting", "welcome back");
            browser.awaitMatch("welcome back .* ago created");
            assertThat(browser.errors()).isEmpty();
        }
    }

    private static boolean servesConsole(LocalServer member) {
        try (InputStream page = URI.create(member.clientUrl() + "/ui/").toURL().openStream()) {
            return page.read() >= 0;
        } catch (IOException rejected) {
            return false;
        }
    }

    @Test
    void a_full_store_and_a_certificate_that_expires_are_explained(@TempDir Path folder) throws Exception {
        Browser.requireInstalled();
        TestCertificate certificate = TestCertificate.create(folder, "server");
        String[] flags = {
            "--quota-backend-bytes=200000",
            "--peer-cert-file=" + certificate.file(),
            "--peer-key-file=" + certificate.key()
        };
        try (Browser browser = Browser.start();
                LocalCluster cluster = LocalCluster.start(folder.resolve("data"), flags);
                Shop shop = new Shop(cluster.endpoint())) {
            browser.open(cluster.clientUrl(), "overview");
            browser.awaitMatch(
                    "A certificate of \\S+ expires in \\d+ days \\(server for peers\\) Replace the certificate file");
            assertThatThrownBy(() -> IntStream.range(0, 100)
                            .forEach(i -> shop.client.kv().put("big", "x".repeat(50_000))))
                    .hasMessageContaining("space exceeded");
            browser.awaitText("The store is full", "etcdctl alarm disarm");
            browser.assertAccessible();
            browser.screenshot("overview-full");
        }
    }

    private static boolean hasLongLine(Browser browser) {
        return (Boolean) browser.run("""
                return [...document.querySelectorAll('.line')].some(line => /(L.*){3}/.test(line.getAttribute('d')))
                """);
    }
}
