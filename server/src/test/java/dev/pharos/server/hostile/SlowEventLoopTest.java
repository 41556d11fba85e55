package dev.pharos.server.hostile;

import static dev.pharos.server.hostile.HttpAttack.v2Get;
import static dev.pharos.server.hostile.HttpAttack.v2Put;
import static dev.pharos.server.hostile.SocketIo.say;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.server.chaos.TestServerProcess;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Other threads must not fill the heap with responses while the event loops are too busy to send them. */
@Timeout(300)
@Tag("long")
class SlowEventLoopTest {
    private final ResourceStack resources = new ResourceStack();
    private TestServerProcess server;

    @TempDir
    private Path directory;

    @AfterEach
    void stop() throws Exception {
        resources.close();
    }

    @Test
    void all_readers_of_a_large_v2_value_are_answered() throws IOException {
        start(ServerSettings.in(directory).withJvm("-Xmx192m").failpoint("beforeSendV2Page", "sleep(150)"));
        List<Socket> clients = connect(150);
        putLargeV2Value();

        for (Socket client : clients) {
            say(client, v2Get("large"));
        }

        assertStatus(clients, "200");
    }

    @Test
    void console_pages_do_not_fill_the_heap_while_the_event_loops_are_blocked() throws IOException {
        start(ServerSettings.in(directory)
                .withJvm("-Xmx112m", "-XX:ActiveProcessorCount=2")
                .failpoint("beforeSendV2Page", "sleep(8000)"));
        putLargeV2Value();
        putLongKeys();
        List<Socket> browsers = connect(150);
        List<Socket> blockers = connect(2);

        for (Socket browser : browsers) {
            openKeysPage(browser);
        }
        for (Socket blocker : blockers) {
            say(blocker, v2Get("large"));
        }

        assertStatus(browsers, "200|503");
        for (Socket browser : browsers) {
            browser.close();
        }
        Await.until("the memory is free again", () -> {
            try (Socket browser = connect()) {
                openKeysPage(browser);
                return SocketIo.readHead(browser).startsWith("HTTP/1.1 200");
            }
        });
    }

    /** Each browser gets a page of its own. */
    private static void openKeysPage(Socket browser) throws IOException {
        String path = "/ui/api/keys?from=" + browser.getLocalPort();
        say(browser, "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n");
    }

    private void start(ServerSettings settings) {
        server = resources.push(TestServerProcess.start(settings.withJvm("-XX:+ExitOnOutOfMemoryError")));
    }

    private void putLargeV2Value() throws IOException {
        String form = "value=" + "v".repeat(1_400_000);
        send(v2Put("large?noValueOnSuccess=true", form.length()) + form);
    }

    private void putLongKeys() throws IOException {
        for (int number = 0; number < 200; number++) {
            String key = Base64.getEncoder().encodeToString(("塔".repeat(3_000) + number).getBytes(UTF_8));
            String put = "{\"key\":\"" + key + "\"}";
            send("POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + put.length() + "\r\n\r\n" + put);
        }
    }

    private void send(String request) throws IOException {
        try (Socket writer = connect()) {
            say(writer, request);
            assertStatus(List.of(writer), "200|201");
        }
    }

    private void assertStatus(List<Socket> clients, String pattern) throws IOException {
        for (Socket client : clients) {
            assertThat(new String(client.getInputStream().readNBytes(12), US_ASCII))
                    .as(server::describe)
                    .matches("HTTP/1.1 (" + pattern + ")");
        }
    }

    private List<Socket> connect(int count) throws IOException {
        List<Socket> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            clients.add(connect());
        }
        return clients;
    }

    private Socket connect() throws IOException {
        int port = server.setting().ports().client();
        Socket socket = resources.push(new Socket(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout(120_000);
        return socket;
    }
}
