package dev.pharos.server.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.Message;
import dev.pharos.server.chaos.WireBytes;
import dev.pharos.testkit.await.Await;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPOutputStream;

/** Connections that open gRPC calls with compressed requests, and take no byte of any response message. */
final class CallFlood implements AutoCloseable {
    private static final int FRAME_BYTES = 16_000;
    private static final int ACK = 1;

    private final int port;
    private final String source;
    private final String token;
    private final List<Socket> sockets = new ArrayList<>();
    private final AtomicInteger endedCalls = new AtomicInteger();

    /** @param token empty for none */
    CallFlood(int port, String source, String token) {
        this.port = port;
        this.source = source;
        this.token = token;
    }

    /** The calls that the server has refused or failed so far. */
    int endedCalls() {
        return endedCalls.get();
    }

    /**
     * Opens calls on a new connection, and returns when the server has seen them or has closed the connection. The last
     * {@code xxxx} in the request is replaced by the number of the call.
     *
     * @param repeats how often each call sends its request
     */
    void open(String method, Message request, int calls, int repeats) throws IOException {
        String whole = request.toByteString().toString(ISO_8859_1);
        int numberAt = whole.lastIndexOf("xxxx");
        byte[] beginning = gzip(numberAt < 0 ? whole : whole.substring(0, numberAt));
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.getByName(source), 0);
        sockets.add(socket);
        CompletableFuture<Void> seen = new CompletableFuture<>();
        Thread reader = new Thread(() -> read(socket, seen), "flood");
        reader.setDaemon(true);
        reader.start();

        byte[] noWindow = new WireBytes().number(4, 2).number(0, 4).bytes();
        WireBytes frames = new WireBytes().say(WireBytes.PREFACE).frame(WireBytes.SETTINGS, 0, 0, noWindow);
        for (int call = 0; call < calls; call++) {
            WireBytes message = new WireBytes().say(beginning);
            if (numberAt >= 0) {
                message.say(gzip("%04d".formatted(sockets.size() * 1000 + call) + whole.substring(numberAt + 4)));
            }
            addCall(frames, 2 * call + 1, method, message.bytes(), repeats);
        }
        try {
            socket.getOutputStream()
                    .write(frames.frame(WireBytes.PING, 0, 0, new byte[8]).bytes());
        } catch (IOException closedByServer) {
            return;
        }
        seen.orTimeout(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    private void addCall(WireBytes frames, int stream, String method, byte[] compressed, int repeats) {
        WireBytes headers = new WireBytes()
                .header(":method", "POST")
                .header(":scheme", "http")
                .header(":path", "/" + method)
                .header("te", "trailers")
                .header("content-type", "application/grpc")
                .header("grpc-encoding", "gzip")
                .header("token", token);
        frames.frame(WireBytes.HEADERS, WireBytes.END_HEADERS, stream, headers.bytes());
        byte[] message = new WireBytes()
                .say(1)
                .number(compressed.length, 4)
                .say(compressed)
                .bytes();
        for (int repeat = 1; repeat <= repeats; repeat++) {
            for (int at = 0; at < message.length; at += FRAME_BYTES) {
                int end = Math.min(message.length, at + FRAME_BYTES);
                int flags = end == message.length && repeat == repeats ? WireBytes.END_STREAM : 0;
                frames.frame(WireBytes.DATA, flags, stream, Arrays.copyOfRange(message, at, end));
            }
        }
    }

    private void read(Socket socket, CompletableFuture<Void> seen) {
        try {
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            while (true) {
                int lengthAndType = in.readInt();
                int flags = in.readUnsignedByte();
                in.skipNBytes(4L + (lengthAndType >>> 8));
                int type = lengthAndType & 0xff;
                if (type == WireBytes.HEADERS && (flags & WireBytes.END_STREAM) != 0) {
                    endedCalls.incrementAndGet();
                } else if (type == WireBytes.PING && flags == ACK) {
                    seen.complete(null);
                }
            }
        } catch (IOException closed) {
            seen.complete(null);
        }
    }

    private static byte[] gzip(String bytes) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(bytes.getBytes(ISO_8859_1));
        }
        return compressed.toByteArray();
    }

    @Override
    public void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
