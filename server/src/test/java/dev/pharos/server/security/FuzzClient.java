package dev.pharos.server.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.RaftMessage.TimeoutNow;
import dev.pharos.server.chaos.RandomInput;
import dev.pharos.server.chaos.WireBytes;
import dev.pharos.server.cluster.peer.connection.StreamType;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Sends mutated input to a server, and returns what it responds in a short time. Owned by one thread. */
final class FuzzClient {
    private static final int PATIENCE_MILLIS = 100;
    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    private static final List<String[]> REQUESTS = PermissionMatrixTest.MATRIX
            .lines()
            .map(line -> line.split(" *\\| *", -1))
            .toList();
    private static final List<String> V2_REQUESTS = List.of(
            "PUT /keys/app/a/b?prevExist=false value=%41+b&ttl=1",
            "PUT /keys/app/a dir=true&ttl=2&refresh=true&prevIndex=7",
            "POST /keys/app/queue value=1&ttl=1",
            "DELETE /keys/app/a?recursive=true ",
            "GET /keys/app?recursive=true&quorum=true ",
            "GET /keys/app/../secret?wait=true&waitIndex=1 ",
            "GET /keys/?recursive=true ",
            "GET /stats/self ",
            "POST /members {\"peerURLs\":[\"http://127.0.0.1:1\"]}",
            "PUT /auth/users/root {\"user\":\"root\",\"password\":\"p\"}");

    private static final List<String> CONSOLE_REQUESTS = List.of(
            "GET /ui/api/keys?prefix=s&key=secret&revision=2 ",
            "GET /ui/api/search?text=e&values=true ",
            "GET /ui/api/services?registry=app&service=s&filter=tag%3Da+b ",
            "GET /ui/api/leases?lease=2 ",
            "GET /ui/api/coordination?time=2026-01-01T00:00:00Z ",
            "GET /ui/api/haproxy?registry=app ",
            "GET /ui/api/access ",
            "GET /ui/../ui/index.html ",
            "GET /sd/prometheus?registry=app&service=s ",
            "POST /ui/session {\"name\":\"p\",\"password\":\"p\"}",
            "POST /ui/v3/kv/range {\"key\":\"c2VjcmV0\"}");
    private static final List<String> PEER_REQUESTS = List.of(
            "POST /raft",
            "POST /raft/snapshot",
            "GET /raft/probing",
            "GET /raft/stream/message/2",
            "GET /raft/stream/msgappv2/2",
            "GET /members",
            "GET /members/hashkv",
            "POST /members/promote/2",
            "POST /leases",
            "POST /leases/internal",
            "GET /downgrade/enabled",
            "GET /version");

    private final SecuredServer server;
    private final UserClient user;
    private final ResponseHeader member;
    private final InputMutator mutator;

    /** @param outcome a gRPC code, an HTTP status, or whether anything came back */
    record Reply(String outcome, String content) {}

    FuzzClient(SecuredServer server, UserClient user, ResponseHeader member, InputMutator mutator) {
        this.server = server;
        this.user = user;
        this.member = member;
        this.mutator = mutator;
    }

    Reply sendHandshake() throws IOException {
        byte[] hello = server.clientHello(mutator.any(List.of("TLSv1.2", "TLSv1.3")), List.of("h2", "http/1.1"));
        // A key exchange of TLS 1.2, and a change of the cipher.
        WireBytes flight = new WireBytes().say(hello).say("\26\3\3\0\45\20\0\0\41\40" + "k".repeat(32));
        byte[] input = mutator.any(List.of(hello, flight.say("\24\3\3\0\1\1").bytes()));
        int port = mutator.any(List.of(server.ports().client(), server.ports().peer()));
        return exchange(server.openTcp(port), mutator.mutate(input));
    }

    Reply sendFrames() throws IOException {
        byte[] input = mutator.mutateSometimes(new RandomInput(mutator.random()).next());
        return exchange(server.openTls(server.ports().client(), "h2"), input);
    }

    Reply sendToGateway() throws IOException {
        String[] row = mutator.any(REQUESTS);
        List<String> paths =
                PermissionMatrixTest.pathsOf(row[0]).stream().sorted().toList();
        String head = "POST " + (paths.isEmpty() ? "/v3/kv/range" : mutator.any(paths)) + " HTTP/1.1\r\n";
        String token = token();
        byte[] body = JsonFormat.printer().print(request(row)).getBytes(ISO_8859_1);
        return sendHttp(
                server.ports().client(), token.isEmpty() ? head : head + "Authorization: " + token + "\r\n", body);
    }

    Reply sendToV2Api() throws IOException {
        String[] row = mutator.any(V2_REQUESTS).split(" ", 3);
        String head =
                row[0] + " /v2" + row[1] + " HTTP/1.1\r\nAuthorization: " + token() + "\r\nContent-Type: application/"
                        + (row[2].startsWith("{") ? "json" : "x-www-form-urlencoded") + "\r\n";
        return sendHttp(server.ports().client(), head, mutator.mutateSometimes(row[2].getBytes(ISO_8859_1)));
    }

    Reply sendToConsole() throws IOException {
        String[] row = mutator.any(CONSOLE_REQUESTS).split(" ", 3);
        String target = new String(mutator.mutateSometimes(row[1].getBytes(ISO_8859_1)), ISO_8859_1);
        String head = row[0] + " " + target + " HTTP/1.1\r\nAuthorization: " + token() + "\r\nAccept: "
                + mutator.any(List.of("application/json", "text/event-stream")) + "\r\nX-Pharos-CSRF: none\r\n";
        return sendHttp(server.ports().client(), head, row[2].getBytes(ISO_8859_1));
    }

    /** The sender has a trusted certificate and knows the IDs, but is no member. */
    Reply sendToPeerPort() throws IOException {
        String request = mutator.any(PEER_REQUESTS);
        ByteBuf frame = Unpooled.buffer();
        StreamType.MESSAGE.newEncoder().writeMessage(new TimeoutNow(new Envelope(2, member.getMemberId(), 1)), frame);
        byte[] body = switch (request) {
            case "POST /raft" -> ByteBufUtil.getBytes(frame.skipBytes(Long.BYTES));
            case "POST /raft/snapshot" -> ByteBufUtil.getBytes(frame);
            case "POST /leases" -> new byte[] {8, 2};
            case "POST /leases/internal" -> new byte[] {10, 4, 8, 2, 16, 1};
            case "GET /members/hashkv" -> "{\"revision\":1}".getBytes(ISO_8859_1);
            default -> new byte[0];
        };
        String head = request + " HTTP/1.1\r\nX-Server-From: 2\r\nX-Server-Version: 3.6.6\r\n"
                + "X-Min-Cluster-Version: 3.0.0\r\nX-Raft-To: " + Long.toHexString(member.getMemberId())
                + "\r\nX-Etcd-Cluster-ID: " + Long.toHexString(member.getClusterId()) + "\r\n";
        return sendHttp(server.ports().peer(), head, mutator.mutateSometimes(body));
    }

    Reply sendCall() {
        String[] row = mutator.any(REQUESTS);
        ClientCall<String, String> call = user.channel()
                .newCall(
                        UserClient.METHODS.get(row[0]).toBuilder(new RawMarshaller(), new RawMarshaller())
                                .build(),
                        CallOptions.DEFAULT.withDeadlineAfter(PATIENCE_MILLIS, TimeUnit.MILLISECONDS));
        Metadata headers = new Metadata();
        String token = token();
        if (!token.isEmpty()) {
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        ReplyCollector collector = new ReplyCollector();
        call.start(collector, headers);
        call.request(1_000);
        call.sendMessage(new String(mutator.mutateSometimes(request(row).toByteArray()), ISO_8859_1));
        call.halfClose();
        return collector.reply.join();
    }

    private Message request(String[] row) {
        return mutator.mutateFields(UserClient.request(row[0], row[2]), 5);
    }

    private String token() {
        return switch (mutator.random().nextInt(6)) {
            case 0 -> "";
            case 1 ->
                new String(mutator.mutate(user.token().getBytes(ISO_8859_1)), ISO_8859_1).replaceAll("[^!-~]", ".");
            default -> user.token();
        };
    }

    private Reply sendHttp(int port, String head, byte[] validBody) throws IOException {
        byte[] body = mutator.mutateSometimes(validBody);
        WireBytes request = new WireBytes()
                .say(head + "Host: localhost\r\nConnection: close\r\nContent-Length: " + body.length + "\r\n\r\n")
                .say(body);
        return exchange(server.openTls(port, "http/1.1"), mutator.mutateSometimes(request.bytes()));
    }

    private static Reply exchange(Socket socket, byte[] input) {
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        try (socket) {
            socket.setSoTimeout(PATIENCE_MILLIS);
            socket.getOutputStream().write(input);
            byte[] buffer = new byte[8192];
            for (int read = 0; read >= 0 && received.size() < MAX_RESPONSE_BYTES; ) {
                received.write(buffer, 0, read);
                read = socket.getInputStream().read(buffer);
                socket.setSoTimeout(PATIENCE_MILLIS / 10);
            }
        } catch (IOException silentOrReset) {
            // Both are valid reactions. What has arrived until then is still checked.
        }
        String text = received.toString(ISO_8859_1);
        String presence = text.isEmpty() ? "silent" : "answered";
        return new Reply(text.matches("(?s)HTTP/1.. \\d{3}.*") ? text.substring(9, 12) : presence, text);
    }

    private static final class ReplyCollector extends ClientCall.Listener<String> {
        private final CompletableFuture<Reply> reply = new CompletableFuture<>();
        private final StringBuilder content = new StringBuilder();

        @Override
        public void onMessage(String message) {
            content.append(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            reply.complete(new Reply(status.getCode().name(), content + " " + status + " " + trailers));
        }
    }

    /** Passes bytes as they are, one in each character. */
    private static final class RawMarshaller implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String message) {
            return new ByteArrayInputStream(message.getBytes(ISO_8859_1));
        }

        @Override
        public String parse(InputStream message) {
            try {
                return new String(message.readAllBytes(), ISO_8859_1);
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
    }
}
