package dev.pharos.server.chaos;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.SplittableRandom;

/** Generates random input for a server's port, from plain noise to partly valid HTTP/2 frames and requests. */
public final class RandomInput {
    private static final List<String> METHODS = List.of(
            "/etcdserverpb.KV/Put",
            "/etcdserverpb.KV/Range",
            "/etcdserverpb.KV/Txn",
            "/etcdserverpb.Watch/Watch",
            "/etcdserverpb.Lease/LeaseKeepAlive",
            "/etcdserverpb.Maintenance/Snapshot",
            "/v3electionpb.Election/Observe",
            "/etcdserverpb.KV/Nothing",
            "/no.Such/Thing");

    private static final List<String> PATHS =
            List.of("/v3/kv/put", "/v3/kv/txn", "/v3/watch", "/v3/lease/keepalive", "/health", "/metrics", "/nothing");

    private static final List<String> TYPES = List.of(
            "application/grpc", "application/grpc", "application/json", "text/plain", "application/grpc+\u0001");

    private static final int TIMEOUT_MILLIS = 100;

    private final SplittableRandom random;

    public RandomInput(SplittableRandom random) {
        this.random = random;
    }

    /** Returns everything that one connection sends. */
    public byte[] next() {
        WireBytes words = new WireBytes();
        switch (random.nextInt(7)) {
            case 0 -> words.say(noise(400));
            case 1 -> words.say(WireBytes.PREFACE).say(noise(400));
            case 2 -> frames(words.http2());
            case 3 -> calls(words.http2());
            case 4 -> post(words);
            case 5 -> chunks(words);
            default -> websocket(words);
        }
        return words.bytes();
    }

    /** Sends the next input and disconnects: immediately, with a reset, or after reading the response. */
    void sendTo(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(next());
            switch (random.nextInt(4)) {
                case 0 -> socket.setSoLinger(true, 0);
                case 1 -> socket.shutdownInput();
                case 2 -> socket.getInputStream().transferTo(OutputStream.nullOutputStream());
                default -> {
                    socket.shutdownOutput();
                    socket.getInputStream().transferTo(OutputStream.nullOutputStream());
                }
            }
        } catch (SocketException | SocketTimeoutException resetOrSilent) {
            // The server may do either. The next connection shows whether it still accepts any.
            return;
        }
    }

    private byte[] noise(int max) {
        byte[] noise = new byte[random.nextInt(max)];
        random.nextBytes(noise);
        return noise;
    }

    private String any(List<String> from) {
        return from.get(random.nextInt(from.size()));
    }

    private void frames(WireBytes words) {
        for (int i = random.nextInt(8); i >= 0; i--) {
            words.frame(random.nextInt(12), random.nextInt(256), random.nextInt(6), noise(60));
        }
    }

    /** Adds gRPC calls whose messages are random bytes, some of them with a wrong length. */
    private void calls(WireBytes words) {
        for (int stream = 1; stream < 8; stream += 2) {
            WireBytes headers = new WireBytes()
                    .header(":method", "POST")
                    .header(":scheme", "http")
                    .header(":path", any(METHODS))
                    .header("te", "trailers")
                    .header("content-type", any(TYPES));
            words.frame(WireBytes.HEADERS, WireBytes.END_HEADERS, stream, headers.bytes());
            byte[] message = noise(80);
            int length = random.nextInt(4) == 0 ? random.nextInt() : message.length;
            WireBytes data = new WireBytes().say(random.nextInt(8) == 0 ? 1 : 0).number(length, 4);
            words.frame(
                    WireBytes.DATA, random.nextInt(2), stream, data.say(message).bytes());
        }
    }

    private void post(WireBytes words) {
        byte[] body = noise(300);
        long length = random.nextInt(4) == 0 ? random.nextLong() : body.length;
        words.say("POST " + any(PATHS) + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: " + any(TYPES)
                        + "\r\nContent-Length: " + length + "\r\n\r\n")
                .say(body);
    }

    private void chunks(WireBytes words) {
        words.say("POST " + any(PATHS) + " HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n");
        for (int i = random.nextInt(4); i >= 0; i--) {
            byte[] chunk = noise(50);
            words.say(Integer.toHexString(chunk.length) + "\r\n").say(chunk).say("\r\n");
        }
        words.say(random.nextBoolean() ? "0\r\n\r\n" : "fffffffffffffffff\r\n");
    }

    private void websocket(WireBytes words) {
        List<String> lines = List.of(
                "GET /v3/watch HTTP/1.1",
                "Host: localhost",
                "Upgrade: websocket",
                "Connection: Upgrade",
                "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==",
                "Sec-WebSocket-Version: 13",
                "",
                "");
        words.say(String.join("\r\n", lines)).say(noise(200));
    }
}
