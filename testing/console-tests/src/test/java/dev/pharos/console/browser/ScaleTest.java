package dev.pharos.console.browser;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.server.embedded.LocalCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A million keys, and a flood of changes. It prints the browser's figures; {@code testing/benchmarks/console-load} has
 * the server's.
 */
@Tag("nightly")
class ScaleTest {
    private static final int FOLDERS = 1000;
    private static final int KEYS_PER_FOLDER = 1000;

    @Test
    void a_million_keys_are_browsed_and_searched_while_they_change(@TempDir Path folder) throws Exception {
        try (Browser browser = Browser.start();
                LocalCluster cluster = LocalCluster.start(folder, "--max-txn-ops=" + KEYS_PER_FOLDER);
                Shop shop = new Shop(cluster.endpoint()).stock()) {
            browser.open(cluster.clientUrl(), "keys?prefix=tenants/");
            long half = 0;
            for (int tenant = 0; tenant < FOLDERS; tenant++) {
                long revision = fill(shop, tenant, "new");
                half = tenant == FOLDERS / 2 - 1 ? revision : half;
            }
            browser.awaitText("1,000,000 total", "t0199/ 1,000");
            browser.click("Next page");
            browser.click("t0200/");
            browser.awaitText("1,000 total", "user-0199");

            browser.open(cluster.clientUrl(), "keys?revision=" + half + "&prefix=tenants/t0499/");
            browser.awaitText("1,000 total");
            browser.open(cluster.clientUrl(), "coordination");
            browser.awaitText("locks/daily-report", "queues/mail", "topics/prices");
            browser.click("Keys");
            browser.type("Key contains", "0999/USER-0999");
            browser.click("tenants/t0999/user-0999");
            browser.awaitText("Version 1");
            followFlood(browser, shop);
            reportFirstPaints(browser, cluster.clientUrl());
            assertThat(browser.errors()).isEmpty();
        }
    }

    private static void reportFirstPaints(Browser browser, String url) {
        List<Object> paints = new ArrayList<>();
        for (int visit = 0; visit < 7; visit++) {
            browser.driver().executeCdpCommand("Network.clearBrowserCache", Map.of());
            browser.open(url, "keys?prefix=tenants/&visit=" + visit);
            browser.awaitText("t0199/");
            paints.add(browser.run("""
        const scripts = performance.getEntriesByType('resource').map(each => each.responseEnd);
        const paint = performance.getEntriesByName('first-contentful-paint')[0]?.startTime;
        return [paint, Math.max(...scripts)].map(Math.round).join('/')"""));
        }
        System.out.println("ms until the first paint / until all files are there, with an empty cache: " + paints);
    }

    private static long fill(Shop shop, int tenant, String value) {
        String prefix = "tenants/t%04d/user-".formatted(tenant);
        Put[] puts = IntStream.range(0, KEYS_PER_FOLDER)
                .mapToObj(
                        user -> Put.of(prefix + Integer.toString(10_000 + user).substring(1), value))
                .toArray(Put[]::new);
        return shop.client.kv().commit(Txn.of(puts)).revision();
    }

    /** The flood lasts until the page has followed it and has reacted to a click. */
    private static void followFlood(Browser browser, Shop shop) {
        browser.run("""
        window.longest = 0;
        new PerformanceObserver(tasks => tasks.getEntries().forEach(
            task => longest = Math.max(longest, task.duration))).observe({type: 'longtask'})""");
        long startNanos = System.nanoTime();
        long startRevision = fill(shop, FOLDERS - 1, "calm");
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Void> flood = CompletableFuture.runAsync(() -> {
            for (int round = 0; !isOver.get(); round++) {
                fill(shop, FOLDERS - 1, "round " + round);
            }
        });
        try {
            browser.awaitMatch("round \\d{3}");
            browser.click("Hex");
            browser.awaitText("72 6f 75 6e 64");
            browser.click("Text");
        } finally {
            isOver.set(true);
        }
        flood.join();
        long changes = (fill(shop, FOLDERS - 1, "the last value") - startRevision) * KEYS_PER_FOLDER;
        long changesPerSecond = changes * 1000 / TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        browser.awaitText("the last value");
        System.out.println(changesPerSecond + " changes/s; the page's longest task in ms, or 0 below 50: "
                + browser.run("return longest"));
    }
}
