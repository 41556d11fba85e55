package dev.pharos.server.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.pharos.server.network.RawConnection;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients leave while a member without a quorum still works on their requests. */
@Timeout(120)
@Tag("long")
class AbandonedRequestsTest {
    private static final String LOGIN = "{\"name\":\"root\",\"password\":\"secret\"}";
    private static final String LOCAL_READ = "{\"key\":\"aw==\",\"serializable\":true}";

    private TestServerProcess server;
    private int port;
    private String token = "";

    /** The long election timeout makes requests wait for about a minute. */
    @BeforeEach
    void loseQuorum(@TempDir Path folder) throws IOException {
        Prerequisites.linux("a second loopback address");
        server = TestServerProcess.start(
                ServerSettings.in(folder).withFlags("--bcrypt-cost=4", "--election-timeout=30000"));
        port = server.setting().ports().client();
        postFromOtherAddress("/v3/auth/user/add", LOGIN);
        postFromOtherAddress("/v3/auth/role/add", "{\"name\":\"root\"}");
        postFromOtherAddress("/v3/auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
        postFromOtherAddress("/v3/auth/enable", "{}");
        token = JsonParser.parseString(postFromOtherAddress("/v3/auth/authenticate", LOGIN))
                .getAsJsonObject()
                .get("token")
                .getAsString();
        postFromOtherAddress("/v3/cluster/member/add", "{\"peerURLs\":[\"http://127.0.0.1:1\"]}");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void calls_of_the_gateway_do_not_keep_their_connections() throws IOException {
        try (RawConnection open = new RawConnection(port)) {
            open.send("GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n").readThrough("}");
            for (int i = 0; i < 50; i++) {
                assertThat(abandonGatewayLogin()).contains("context canceled");
            }

            // The member may still be closing the last ones.
            assertThat(ProcessResources.connectionsInHeap(server.pid())).isBetween(1L, 5L);
        }
    }

    @Test
    void an_address_that_abandons_many_logins_is_rejected_and_others_are_served() throws IOException {
        byte[] login = AuthenticateRequest.newBuilder().setName("root").build().toByteArray();
        WireBytes call = new WireBytes()
                .http2()
                .call(1, "/etcdserverpb.Auth/Authenticate")
                .message(1, login)
                .frame(WireBytes.PING, 0, 0, "received".getBytes(UTF_8));
        for (int i = 0; i < 1000; i++) {
            try (RawConnection client = new RawConnection(port)) {
                client.send(call.bytes()).readThrough("received");
            }
        }

        assertThat(abandonGatewayLogin()).contains("has closed too many connections");
        assertThatOthersAreServed();
    }

    @Test
    void an_address_that_abandons_many_large_probes_is_rejected_and_others_are_served() throws IOException {
        assertThat(abandonLargeRequests("GET /readyz", "")).contains("this address has abandoned too many requests");
        assertThatOthersAreServed();
        assertThat(send(post("/v3/lease/keepalive", token, ""))).startsWith("HTTP/1.1 200");
        assertThat(send(post("/v3beta/lease/keepalive", token, ""))).startsWith("HTTP/1.1 200");
    }

    /** Renewals are never rejected, so a charge for them could fill the pool. */
    @Test
    void abandoned_renewals_hold_nothing() throws IOException {
        abandonLargeRequests("POST /v3/lease/keepalive", "Authorization: " + token + "\r\n");
        abandonLargeRequests("GET /v3/lease/keepalive", """
                Connection: Upgrade\r
                Upgrade: websocket\r
                Sec-WebSocket-Key: a2V5\r
                Sec-WebSocket-Version: 13\r
                """);

        assertThat(send(post("/v3/kv/range", token, LOCAL_READ))).startsWith("HTTP/1.1 200");
        assertThat(ProcessResources.connectionsInHeap(server.pid())).isLessThanOrEqualTo(5);
    }

    /** Returns the response to the last request. */
    private String abandonLargeRequests(String methodAndPath, String headers) throws IOException {
        String query = IntStream.range(0, 1000).mapToObj(Integer::toString).collect(Collectors.joining("&"));
        // The malformed body makes the member close the connection after it has started the request.
        String request = methodAndPath + "?" + query + " HTTP/1.1\r\nHost: localhost\r\n" + headers
                + "Transfer-Encoding: chunked\r\n\r\nx\r\n";
        String response = "";
        for (int i = 0; i < 200; i++) {
            response = send(request);
        }
        return response;
    }

    private String send(String request) throws IOException {
        try (RawConnection client = new RawConnection(port)) {
            return client.send(request).readToEnd();
        }
    }

    private String abandonGatewayLogin() throws IOException {
        try (RawConnection client = new RawConnection(port)) {
            client.send(post("/v3/auth/authenticate", "", LOGIN)).socket().shutdownOutput();
            return client.readToEnd();
        }
    }

    private void assertThatOthersAreServed() throws IOException {
        assertThat(postFromOtherAddress("/v3/kv/range", LOCAL_READ)).contains("revision");
    }

    /** Returns the body of the response, which must be successful. */
    private String postFromOtherAddress(String path, String body) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.getByName("127.0.0.2"), 0)) {
            socket.getOutputStream().write(post(path, token, body).getBytes(UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertThat(response).startsWith("HTTP/1.1 200");
            return response.substring(response.indexOf("\r\n\r\n"));
        }
    }

    private static String post(String path, String token, String body) {
        return "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAuthorization: " + token
                + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }
}
