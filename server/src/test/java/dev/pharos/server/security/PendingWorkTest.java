package dev.pharos.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import dev.pharos.server.HttpPage;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.chaos.ProcessResources;
import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.server.chaos.TestServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls accumulate in a member without a quorum, because their work cannot end. */
@Timeout(120)
@Tag("long")
class PendingWorkTest {
    private static final int HEAP_BYTES = 160 << 20;
    private static final int CLOSED_CONNECTION_BYTES = 32 * 1024;

    /** Requests that get far. The other streams get an empty one. */
    private static final Map<String, String> REQUESTS = Map.of(
            "RangeStream", "key: 'k'",
            "Watch", "create_request {key: 'k'}",
            "LeaseKeepAlive", "ID: 1",
            "Observe", "name: 'k'",
            "Acknowledge", "lease: 1 positions {prefix: 'k/'}",
            "Attend", "lease: 1",
            "Multiplex", UserClient.batch(UserClient.carried(1, "Range", "key: 'k'")));

    private TestServerProcess server;
    private int port;
    private Connection connection;
    private UserClient root;

    /** The long election timeout makes calls wait for about a minute. */
    @BeforeEach
    void loseQuorum(@TempDir Path folder) {
        server = TestServerProcess.start(ServerSettings.in(folder)
                .withJvm("-Xmx" + HEAP_BYTES)
                .withFlags("--bcrypt-cost=4", "--election-timeout=30000"));
        port = server.setting().ports().client();
        connection = Connection.to("127.0.0.1:" + port);
        root = UserClient.anonymous(connection).enableAuth();
        root.call("LeaseGrant", "ID: 1 TTL: 6000");
        root.call("MemberAdd", "peerURLs: 'http://127.0.0.1:1'");
    }

    @AfterEach
    void stop() {
        connection.close();
        server.close();
    }

    @Test
    void every_stream_releases_its_closed_connection_or_is_charged_for_it() throws Exception {
        assertThat(UserClient.METHODS).containsKeys(REQUESTS.keySet().toArray(String[]::new));
        for (String method : UserClient.METHODS.keySet()) {
            if (!UserClient.METHODS.get(method).getType().serverSendsOneMessage()) {
                assertReleasedOrCharged(method, REQUESTS.getOrDefault(method, ""));
            }
        }
        assertReleasedOrCharged("RangeStream", "key: 'k' sort_target: MOD");
    }

    /** Renewals are exempt from the limit for closed connections, so only the pool limits them. */
    @Test
    void abandoned_renewals_cannot_fill_the_heap() throws IOException {
        abandon("LeaseKeepAlive", "ID: 1", 6000);

        assertThat(ProcessResources.connectionsInHeap(server.pid())).isLessThan(HEAP_BYTES / CLOSED_CONNECTION_BYTES);
    }

    @Test
    void the_pending_logins_of_a_user_leave_room_for_another_at_the_same_address() throws IOException {
        try (CallFlood fleet = new CallFlood(port, "127.0.0.1", "");
                CallFlood other = new CallFlood(port, "127.0.0.1", "")) {
            String method = UserClient.METHODS.get("Authenticate").getFullMethodName();
            for (int i = 0; i < 3; i++) {
                fleet.open(method, UserClient.request("Authenticate", UserClient.login("greedy")), 5000, 1);
            }
            assertThat(fleet.endedCalls()).as("rejected of 15,000").isLessThanOrEqualTo(5000);
            assertThat(UserClient.anonymous(connection).explanation("Authenticate", UserClient.login("greedy")))
                    .contains("too many logins");

            other.open(method, UserClient.request("Authenticate", UserClient.login("modest")), 100, 1);

            assertThat(other.endedCalls()).isZero();
        }
    }

    private void assertReleasedOrCharged(String method, String text) throws IOException, InterruptedException {
        abandon(method, text, 20);

        // Charges may begin or end during the count, and a few connections are still open.
        long chargedBefore = chargedConnections();
        long inHeap = ProcessResources.connectionsInHeap(server.pid());
        assertThat(inHeap - Math.max(chargedBefore, chargedConnections()))
                .as("uncharged connections after %s {%s}", method, text)
                .isLessThan(10);
    }

    private void abandon(String method, String text, int connections) throws IOException {
        Message request = UserClient.request(method, text);
        for (int i = 0; i < connections; i++) {
            try (CallFlood client = new CallFlood(port, "127.0.0.1", root.token())) {
                client.open(UserClient.METHODS.get(method).getFullMethodName(), request, 1, 1);
            }
        }
    }

    private long chargedConnections() throws IOException, InterruptedException {
        double chargedBytes = HttpPage.get("http://127.0.0.1:" + port + "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("pharos_memory_bytes{part=\"closed-connections\"}"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .findAny()
                .orElseThrow();
        return (long) chargedBytes / CLOSED_CONNECTION_BYTES;
    }
}
