package dev.pharos.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.TimeoutNow;
import dev.pharos.server.cluster.peer.connection.StreamType;
import dev.pharos.server.network.RawConnection;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Responses to invalid peer requests. Their status and text are those of etcd 3.6.14, recorded by hand, with three
 * exceptions: an invalid version, where etcd closes the connection; messages from removed members, where etcd intends
 * this response but sends a 500; and a member that is still starting. The headers that identify the member, and
 * everything that a response doesn't show, follow the description of the protocol.
 */
final class PeerRequestRejectionTest {
    private static final Map<String, String> VALID_HEADERS = Map.of(
            "X-Server-From", "2",
            "X-Server-Version", "3.4.23",
            "X-Min-Cluster-Version", "3.0.0",
            "X-Etcd-Cluster-ID", Long.toHexString(TestMember.CLUSTER),
            "X-Raft-To", "1");

    private final TestMember member = TestMember.start(1);
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void wrong_http_methods_are_rejected() throws Exception {
        is(get("/raft", VALID_HEADERS), 405, "Method Not Allowed\n");
        is(get("/raft/snapshot", VALID_HEADERS), 405, "Method Not Allowed\n");
        is(post("/raft/stream/message/2", VALID_HEADERS, new byte[0]), 405, "Method Not Allowed\n");
        assertThat(get("/raft", VALID_HEADERS).headers().firstValue("Allow")).contains("POST");
    }

    @Test
    void the_version_is_checked_first() throws Exception {
        for (String path : new String[] {"/raft/stream/x/1", "/raft/stream/message/zz", "/raft/stream/message/2"}) {
            is(get(path, Map.of()), 412, "incompatible version\n");
            is(get(path, with("X-Server-Version", "2.3.8")), 412, "incompatible version\n");
            is(get(path, with("X-Server-Version", "nonsense")), 412, "incompatible version\n");
            is(get(path, with("X-Min-Cluster-Version", "3.7.0")), 412, "incompatible version\n");
        }
        is(post("/raft", Map.of(), new byte[0]), 412, "incompatible version\n");
        is(post("/raft/snapshot", Map.of(), new byte[0]), 412, "incompatible version\n");
    }

    @Test
    void members_of_other_clusters_are_rejected() throws Exception {
        is(get("/raft/stream/message/2", with("X-Etcd-Cluster-ID", "c2")), 412, "cluster ID mismatch\n");
        is(post("/raft", with("X-Etcd-Cluster-ID", "c2"), new byte[0]), 412, "cluster ID mismatch\n");
    }

    @Test
    void rejections_identify_the_member() throws Exception {
        HttpResponse<String> response = get("/raft/stream/message/2", Map.of());
        assertThat(response.headers().firstValue("X-Etcd-Cluster-ID")).contains("c1");
        assertThat(response.headers().firstValue("X-Server-Version")).contains("3.6.6");
    }

    @Test
    void streams_need_a_known_member_and_the_right_address() throws Exception {
        is(get("/raft/stream/x/2", VALID_HEADERS), 404, "invalid path\n");
        is(get("/raft/stream/message", VALID_HEADERS), 404, "invalid path\n");
        is(get("/raft/stream/message/zz", VALID_HEADERS), 404, "invalid from\n");
        is(get("/raft/stream/message/2", VALID_HEADERS), 404, "error sender not found\n");
        member.setMembers(2, "http://127.0.0.1:1");
        is(get("/raft/stream/message/2", with("X-Raft-To", "3")), 412, "to field mismatch\n");
        member.network.setMembers(Map.of(), Set.of(2L));
        is(get("/raft/stream/message/2", VALID_HEADERS), 410, "removed member\n");
        is(get("/raft/x", VALID_HEADERS), 404, "404 page not found\n");
    }

    @Test
    void unknown_senders_are_reported_as_unknown() throws Exception {
        for (String name : List.of("2", "3", "4", "nobody")) {
            is(post("/raft", with("X-Server-From", name), new byte[] {120}), 400, "error unmarshalling raft message\n");
            post("/raft/snapshot", with("X-Server-From", name), new byte[1]);
        }
        assertThat(member.events.count("receive failed unknown")).isEqualTo(8);
    }

    @Test
    void oversized_messages_are_rejected_early() throws Exception {
        for (String path : List.of("/raft", "/raft/snapshot")) {
            try (RawConnection sender = new RawConnection(member.port())) {
                sender.send("POST " + path + " HTTP/1.1\r\nHost: x\r\nContent-Length: 400000000\r\n");
                VALID_HEADERS.forEach((name, value) -> sendLine(sender, name + ": " + value));
                sender.send("\r\n").send(new byte[] {0, 0, 0, 0, 0x10, 0, 0, 0, 1});
                assertThat(sender.readThrough("\r\n")).matches("HTTP/1.1 4(00|13) .*\r\n");
            }
        }
    }

    private static void sendLine(RawConnection sender, String line) {
        try {
            sender.send(line + "\r\n");
        } catch (IOException gone) {
            throw new UncheckedIOException(gone);
        }
    }

    @Test
    void malformed_messages_are_rejected() throws Exception {
        member.setMembers(2, "http://127.0.0.1:1");
        is(post("/raft", VALID_HEADERS, new byte[] {120}), 400, "error unmarshalling raft message\n");
        is(post("/raft", VALID_HEADERS, new byte[0]), 500, "error processing raft message\n");
        is(
                post("/raft", VALID_HEADERS, bytes(new TimeoutNow(new Envelope(2, 3, 4)))),
                500,
                "error processing raft message\n");
        assertThat(member.inbox.isEmpty()).isTrue();
        assertThat(member.events.count("receive failed 2")).isEqualTo(1);
    }

    @Test
    void snapshots_need_a_header() throws Exception {
        is(post("/raft/snapshot", VALID_HEADERS, new byte[0]), 400, "failed to decode raft message (EOF)\n");
        is(post("/raft/snapshot", VALID_HEADERS, new byte[1]), 400, "failed to decode raft message (unexpected EOF)\n");
        is(
                post("/raft/snapshot", VALID_HEADERS, framed(new TimeoutNow(new Envelope(2, 1, 4)))),
                400,
                "wrong raft message type\n");
        assertThat(member.snapshots.fates).isEmpty();
    }

    @Test
    void valid_messages_are_accepted() throws Exception {
        RaftMessage message = new TimeoutNow(new Envelope(2, 1, 4));
        is(post("/raft", VALID_HEADERS, bytes(message)), 204, "");
        assertThat(member.inbox.next()).isEqualTo(message);
    }

    @Test
    void messages_from_removed_members_are_rejected() throws Exception {
        member.network.setMembers(Map.of(), Set.of(2L));
        is(
                post("/raft", VALID_HEADERS, bytes(new TimeoutNow(new Envelope(2, 1, 4)))),
                403,
                "{\"message\":\"cannot process message from removed member\"}");
        assertThat(member.inbox.isEmpty()).isTrue();
    }

    @Test
    void messages_are_rejected_before_the_node_starts() throws Exception {
        try (TestMember starting = TestMember.withoutInbox(1)) {
            HttpRequest.Builder request = request(starting, "/raft", VALID_HEADERS)
                    .POST(BodyPublishers.ofByteArray(bytes(new TimeoutNow(new Envelope(2, 1, 4)))));
            assertThat(client.send(request.build(), HttpResponse.BodyHandlers.ofString())
                            .statusCode())
                    .isEqualTo(503);
        }
    }

    @Test
    void probes_need_no_headers() throws Exception {
        HttpResponse<String> response = get("/raft/probing", Map.of());
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).matches("\\{\"OK\":true,\"Now\":\"\\d{4}-[-0-9T:.]+Z\"}\n");
    }

    private static void is(HttpResponse<String> response, int status, String body) {
        assertThat(response.body()).isEqualTo(body);
        assertThat(response.statusCode()).isEqualTo(status);
    }

    private static Map<String, String> with(String header, String value) {
        Map<String, String> headers = new TreeMap<>(VALID_HEADERS);
        headers.put(header, value);
        return headers;
    }

    private HttpResponse<String> get(String path, Map<String, String> headers)
            throws IOException, InterruptedException {
        return client.send(request(member, path, headers).build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> post(String path, Map<String, String> headers, byte[] body)
            throws IOException, InterruptedException {
        HttpRequest request = request(member, path, headers)
                .POST(BodyPublishers.ofByteArray(body))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static HttpRequest.Builder request(TestMember to, String path, Map<String, String> headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(to.url() + path));
        headers.forEach(request::header);
        return request;
    }

    private static byte[] framed(RaftMessage message) {
        ByteBuf frame = Unpooled.buffer();
        StreamType.MESSAGE.newEncoder().writeMessage(message, frame);
        return ByteBufUtil.getBytes(frame);
    }

    private static byte[] bytes(RaftMessage message) {
        byte[] frame = framed(message);
        return Arrays.copyOfRange(frame, Long.BYTES, frame.length);
    }
}
