package dev.pharos.server.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.api.v2.V2Client;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends mutated handshakes and requests to a server with TLS and users. Keys, tokens and IDs differ in every run. */
@Timeout(180)
@Tag("long")
class FuzzTest {
    private static final long SEED = Campaigns.seed(7);
    private static final String SECRET = "only-root-may-read-this-value";

    @TempDir
    private Path folder;

    private final Map<String, Integer> outcomes = new TreeMap<>();

    @Test
    @Tag("campaign")
    void mutated_input_neither_harms_the_server_nor_reaches_a_secret() throws IOException {
        int seconds = Campaigns.length(12, 600);
        try (SecuredServer server = new SecuredServer(folder, "-XX:-OmitStackTraceInFastThrow");
                Connection fuzzed = server.connect();
                Connection fresh = server.connect()) {
            UserClient root = UserClient.anonymous(fuzzed).enableAuth();
            root.addUser(
                    "p",
                    "permType: READWRITE key: 'app/' range_end: 'app0'",
                    "permType: READWRITE key: '/app/' range_end: '/app0'");
            new V2Client(
                            server.httpClient(),
                            "https://127.0.0.1:" + server.ports().client(),
                            root.token())
                    .put("/keys/secret", "value=" + SECRET)
                    .ok();
            root.call("LeaseGrant", "ID: 2 TTL: 1000000");
            root.call("Put", "key: 'secret' lease: 2 value: '" + SECRET + "'");
            RangeResponse before = (RangeResponse) root.call("Range", "key: 'secret'");
            UserClient user = root.logIn("p");
            SplittableRandom random = new SplittableRandom(SEED);

            long start = System.nanoTime();
            try {
                do {
                    // The restricted user may have revoked these. The calls also keep root's token alive.
                    root.outcome("LeaseGrant", "ID: 1 TTL: 600");
                    root.outcome("LeaseGrant", "ID: 3 TTL: 600");
                    fuzz(new FuzzClient(server, user, before.getHeader(), new InputMutator(random.split())));
                } while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(seconds));
            } finally {
                System.out.println("fuzzing outcomes: " + outcomes);
                server.assertUnharmed();
            }

            assertThat(root.at(fresh).outcome("Put", "key: 'after'")).isEqualTo("OK");
            assertThat(((RangeResponse) root.call("Range", "key: 'secret'")).getKvsList())
                    .isEqualTo(before.getKvsList());
            assertThat(user.outcome("Range", "key: 'secret'")).isEqualTo("permission denied");
            assertNoSecret(Files.readString(server.auditLog(), ISO_8859_1));
        }
    }

    private void fuzz(FuzzClient client) throws IOException {
        for (int i = 0; i < 20; i++) {
            check("grpc", client.sendCall());
        }
        check("frames", client.sendFrames());
        for (int i = 0; i < 3; i++) {
            check("gateway", client.sendToGateway());
            check("v2", client.sendToV2Api());
            check("console", client.sendToConsole());
            check("peer", client.sendToPeerPort());
            check("handshake", client.sendHandshake());
        }
    }

    private void check(String target, FuzzClient.Reply reply) {
        outcomes.merge(target + " " + reply.outcome(), 1, Integer::sum);
        assertNoSecret(reply.content());
    }

    /** JSON and binary trailers use Base64, in which the secret has one of three alignments. */
    private static void assertNoSecret(String text) {
        assertThat(text).doesNotContain(SECRET);
        for (int offset = 0; offset < 3; offset++) {
            byte[] part = SECRET.substring(offset, offset + 18).getBytes(ISO_8859_1);
            assertThat(text).doesNotContain(Base64.getEncoder().encodeToString(part));
        }
    }

    /** The subject of an advisory of etcd, which read these bodies to their end. Here, they never end. */
    @Test
    void the_peer_lease_handlers_reject_an_unbounded_body() throws IOException {
        try (SecuredServer server = new SecuredServer(folder)) {
            for (String path : List.of("/leases", "/leases/internal")) {
                for (String length :
                        List.of("Content-Length: 2000000000\r\n", "Transfer-Encoding: chunked\r\n\r\n7000000")) {
                    try (Socket socket = server.openTls(server.ports().peer(), "http/1.1")) {
                        String head = "POST " + path + " HTTP/1.1\r\nHost: localhost\r\n" + length + "\r\n";
                        socket.getOutputStream().write((head + "x".repeat(64 * 1024 + 1)).getBytes(ISO_8859_1));
                        assertThat(new String(socket.getInputStream().readNBytes(12), ISO_8859_1))
                                .isEqualTo("HTTP/1.1 413");
                    }
                }
            }
            server.assertUnharmed();
        }
    }
}
