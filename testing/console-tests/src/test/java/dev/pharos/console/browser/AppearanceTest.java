package dev.pharos.console.browser;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Every page, empty and filled, in each form in which people use it. */
@Tag("nightly")
class AppearanceTest {
    /** Each view, with a text that it has in the shop. */
    private static final Map<String, String> VIEWS = new TreeMap<>(Map.of(
            "overview", "127.0.0.1",
            "services", "payments",
            "services?service=orders", "canary",
            "coordination", "scheduler-2:7000",
            "keys?prefix=config/orders/&key=config/orders/database", "db-2.internal",
            "leases", "locks/daily-report",
            "sites", "--import",
            "haproxy", "--publish",
            "top", "config/",
            "access", "etcdctl auth enable"));

    private static LocalCluster cluster;
    private static Shop shop;
    private static Browser browser;

    @BeforeAll
    static void start(@TempDir Path folder) throws InterruptedException {
        browser = Browser.start();
        cluster = LocalCluster.start(folder);
        shop = new Shop(cluster.endpoint()).stock();
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
            shop.close();
            cluster.close();
        }
    }

    @BeforeEach
    void useDefaults() {
        browser.resize(1360, 860);
        browser.open(cluster.clientUrl(), "overview");
        browser.run("localStorage.clear()");
        browser.open(cluster.clientUrl(), "overview");
    }

    @AfterEach
    void no_script_has_failed() {
        assertThat(browser.errors()).isEmpty();
    }

    private static void checkAllViews(String form) throws IOException {
        for (Map.Entry<String, String> view : VIEWS.entrySet()) {
            browser.run("location.hash = '#/' + arguments[0]", view.getKey());
            browser.awaitText(view.getValue());
            browser.screenshot(view.getKey().replaceFirst("\\?.*", "-detail") + form);
            browser.assertAccessible();
        }
    }

    @Test
    void every_page_is_accessible() throws IOException {
        checkAllViews("");
    }

    @Test
    void every_page_is_accessible_in_the_dark_theme_with_changes_allowed() throws IOException {
        browser.choose("Dark");
        browser.click("Allow changes");
        checkAllViews("-dark");
    }

    @Test
    void every_page_fits_a_phone() throws IOException {
        browser.resize(360, 1100);
        browser.click("Allow changes");
        checkAllViews("-phone");
    }

    @Test
    void text_grows_with_a_4k_screen() throws IOException {
        browser.resize(3840, 2160);
        browser.awaitText("The cluster is healthy");
        browser.screenshot("overview-4k");
        assertThat((Number) browser.run("return parseFloat(getComputedStyle(document.body).fontSize)"))
                .matches(size -> size.intValue() >= 24);
    }

    @Test
    void the_language_and_the_form_of_times_are_kept() throws IOException {
        browser.choose("Absolute");
        browser.choose("中文");
        browser.awaitText("集群状态正常");
        browser.open(cluster.clientUrl(), "services?service=orders");
        browser.awaitText("调用方");
        browser.awaitMatch("已注册.*\\d{4}年");
        assertThat(browser.run("return document.documentElement.lang")).isEqualTo("zh-CN");
        browser.screenshot("services-chinese");
    }

    @Test
    void the_page_weighs_less_than_200_kb_even_uncompressed_and_loads_nothing_from_elsewhere() {
        browser.choose("中文");
        browser.awaitText("集群状态正常");
        Object foreign = browser.run("""
                return performance.getEntriesByType('resource').map(each => each.name)
                    .filter(name => !name.startsWith(location.origin))""");
        assertThat(foreign).isEqualTo(List.of());
        Number bytes = (Number) browser.run("""
                return performance.getEntries().filter(e => !e.name.includes('/api/'))
                    .reduce((sum, e) => sum + (e.decodedBodySize ?? 0), 0)""");
        assertThat(bytes.longValue()).isBetween(50_000L, 200_000L);
    }

    @Test
    void the_keyboard_alone_finds_services_and_keys() throws IOException {
        browser.awaitText("The cluster is healthy");
        browser.press("/");
        browser.press("paym");
        browser.awaitText("payments Service");
        browser.assertAccessible();
        browser.press(Keys.ENTER);
        browser.awaitText("10.0.2.22:8080", "degraded");
        assertThat(browser.view()).isEqualTo("services?service=payments");

        browser.press(Keys.chord(Keys.CONTROL, "k"));
        browser.press("DATAB");
        browser.awaitText("config/orders/database");
        browser.press(Keys.ARROW_DOWN);
        browser.press(Keys.ENTER);
        browser.awaitText("db-2.internal");
    }

    @Test
    void empty_pages_say_what_to_type(@TempDir Path folder) throws InterruptedException, IOException {
        try (LocalCluster empty = LocalCluster.start(folder)) {
            browser.open(empty.clientUrl(), "services");
            browser.awaitText("pharos services register orders");
            browser.screenshot("services-empty");
            browser.click("Locks and queues");
            browser.awaitText("etcdctl lock");
            browser.click("Keys");
            browser.awaitText("etcdctl put");
            browser.click("Leases");
            browser.awaitText("etcdctl lease grant");
        }
    }
}
