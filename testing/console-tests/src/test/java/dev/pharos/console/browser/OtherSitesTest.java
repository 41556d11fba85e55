package dev.pharos.console.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a page of another site can do with a member on the machine of its visitor. */
@Tag("long")
@Timeout(120)
class OtherSitesTest {
    /** Writes and reads in each way that a page has, and returns the ways that showed it the secret. */
    private static final String ATTEMPTS = """
            const [api, done] = arguments;
            const post = (path, body, mode) => fetch(api + path, {method: "POST", mode, body});
            const ways = {
              gateway: async () => (await post("/v3/kv/range", JSON.stringify({key: btoa("secret")}))).text(),
              websocket: () => new Promise((resolve, reject) => {
                const socket = new WebSocket(api.replace("http", "ws") + "/v3/kv/range");
                socket.onopen = () => socket.send(JSON.stringify({key: btoa("secret")}));
                socket.onmessage = message => resolve(message.data);
                socket.onerror = reject;
              })};
            (async () => {
              await post("/v3/kv/put", JSON.stringify({key: btoa("planted")}), "no-cors");
              await post("/v2/keys/planted", new URLSearchParams({value: 1}), "no-cors");
              const successes = [];
              for (const [name, way] of Object.entries(ways)) {
                if ((await way().catch(() => "")).includes(btoa("value"))) successes.push(name);
              }
              done(successes.join());
            })();""";

    private static Browser browser;
    private static HttpServer site;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() throws IOException {
        browser = Browser.start();
        site = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        site.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "text/html");
            exchange.sendResponseHeaders(200, 0);
            exchange.close();
        });
        site.start();
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
            site.stop(0);
        }
    }

    private static String origin() {
        return "http://rebound.example:" + site.getAddress().getPort();
    }

    /** Returns what the page could read, and what it has written. */
    private static String attempt(LocalCluster cluster, String page, String api) {
        try (Client client = Client.connect(cluster.endpoint())) {
            client.kv().put("secret", "value");
            browser.driver().get(page);
            Object read = browser.driver().executeAsyncScript(ATTEMPTS, api);
            browser.driver().get(cluster.clientUrl() + "/v2/keys/planted");
            return read
                    + (client.kv().get("planted").isPresent() ? ",put" : "")
                    + (browser.text().contains("Key not found") ? "" : ",form");
        }
    }

    @Test
    void by_default_another_site_can_neither_read_nor_write() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(folder)) {
            assertThat(attempt(cluster, origin(), cluster.clientUrl())).isEmpty();

            String rebound = cluster.clientUrl().replace("127.0.0.1", "rebound.example");
            assertThat(attempt(cluster, rebound + "/version", rebound)).isEmpty();
        }
    }

    @Test
    void cors_opens_the_api_to_the_sites_that_it_names_and_no_others() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(folder, "--cors=https://example.org," + origin())) {
            assertThat(attempt(cluster, origin().replace("rebound.example", "127.0.0.1"), cluster.clientUrl()))
                    .isEmpty();
            assertThat(attempt(cluster, origin(), cluster.clientUrl())).isEqualTo("gateway,websocket,put,form");
        }
    }
}
