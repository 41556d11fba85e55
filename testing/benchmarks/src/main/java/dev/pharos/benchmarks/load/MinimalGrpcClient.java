package dev.pharos.benchmarks.load;

import io.grpc.MethodDescriptor;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A minimal gRPC client on one connection, which the first call opens. Trailers are not read, so a
 * response that ends without enough messages counts as an unknown error. Calls send so
 * little that they don't need flow control. Owned by the thread of the {@link TcpClientLoop}.
 */
public final class MinimalGrpcClient implements TcpClientLoop.Receiver {
    private static final byte[] NOTHING = {};
    private static final byte[] SETTINGS_ACK = Frames.frame(Frames.SETTINGS, Frames.ACK, 0, NOTHING);

    private final TcpClientLoop loop;
    private final Endpoint endpoint;
    private final Map<Integer, Call> open = new HashMap<>();
    private TcpClientLoop.@Nullable Link link;
    private int nextStream = 1;

    public MinimalGrpcClient(TcpClientLoop loop, Endpoint endpoint) {
        this.loop = loop;
        this.endpoint = endpoint;
    }

    /**
     * Sends the first message of a call, or the only one.
     *
     * @param listener receives true for each message of the response and false at the end
     */
    void call(MethodDescriptor<?, ?> method, byte[] message, Consumer<Boolean> listener) {
        open(method, Map.of(), response -> listener.accept(true), () -> listener.accept(false))
                .send(message);
    }

    /** Starts a call. A response is valid only until its consumer returns. */
    public Call open(
            MethodDescriptor<?, ?> method,
            Map<String, String> metadata,
            Consumer<ByteBuffer> onResponse,
            Runnable onEnd) {
        Call call = new Call(nextStream, method.getType() == MethodDescriptor.MethodType.UNARY, onResponse, onEnd);
        nextStream += 2;
        open.put(call.stream, call);
        link().send(Frames.headers(call.stream, method.getFullMethodName(), endpoint.toString(), metadata));
        return call;
    }

    /** Closes the connection. The calls aren't told. */
    public void close() {
        open.clear();
        if (link != null) {
            link.close();
        }
    }

    /** An open call. */
    public final class Call {

        private static final int PREFIX_BYTES = 5;

        private final int stream;

        private final boolean isUnary;

        private final Consumer<ByteBuffer> onResponse;

        private final Runnable onEnd;

        private byte[] incomplete = NOTHING;

        private Call(int stream, boolean isUnary, Consumer<ByteBuffer> onResponse, Runnable onEnd) {
            this.stream = stream;
            this.isUnary = isUnary;
            this.onResponse = onResponse;
            this.onEnd = onEnd;
        }

        public void send(byte[] message) {
            link().send(Frames.message(stream, message, isUnary ? Frames.END_STREAM : 0));
        }

        private void received(byte[] payload) {
            ByteBuffer bytes = incomplete.length == 0
                    ? ByteBuffer.wrap(payload)
                    : ByteBuffer.allocate(incomplete.length + payload.length)
                            .put(incomplete)
                            .put(payload)
                            .flip();
            while (bytes.remaining() >= PREFIX_BYTES
                    && bytes.remaining() - PREFIX_BYTES >= bytes.getInt(bytes.position() + 1)) {
                int length = bytes.getInt(bytes.position() + 1);
                onResponse.accept(bytes.slice(bytes.position() + PREFIX_BYTES, length));
                bytes.position(bytes.position() + PREFIX_BYTES + length);
            }
            incomplete = new byte[bytes.remaining()];
            bytes.get(incomplete);
        }
    }

    private TcpClientLoop.Link link() {
        TcpClientLoop.Link known = link;
        if (known == null) {
            known = loop.connect(endpoint, this);
            known.send(Frames.opening());
            link = known;
        }
        return known;
    }

    @Override
    public void received(ByteBuffer bytes) {
        while (bytes.remaining() >= Frames.HEADER_BYTES) {
            int head = bytes.getInt(bytes.position());
            int length = head >>> 8;
            if (bytes.remaining() < Frames.HEADER_BYTES + length) {
                return;
            }
            int flags = bytes.get(bytes.position() + Integer.BYTES);
            int stream = bytes.getInt(bytes.position() + Integer.BYTES + 1);
            bytes.position(bytes.position() + Frames.HEADER_BYTES);
            byte[] payload = new byte[length];
            bytes.get(payload);
            frame(head & 0xff, flags, stream, payload);
        }
    }

    private void frame(int type, int flags, int stream, byte[] payload) {
        switch (type) {
            case Frames.DATA -> message(stream, payload);
            case Frames.HEADERS -> {
                if ((flags & Frames.END_STREAM) != 0) {
                    onStreamEnded(stream);
                }
            }
            case Frames.RST_STREAM -> onStreamEnded(stream);
            case Frames.GOAWAY -> ended();
            case Frames.SETTINGS -> {
                if ((flags & Frames.ACK) == 0) {
                    link().send(SETTINGS_ACK);
                }
            }
            case Frames.PING -> {
                if ((flags & Frames.ACK) == 0) {
                    link().send(Frames.frame(Frames.PING, Frames.ACK, 0, payload));
                }
            }
            default -> {
                // Window updates and priorities need no action.
            }
        }
    }

    private void message(int stream, byte[] payload) {
        Call call = open.get(stream);
        if (call != null) {
            call.received(payload);
        }
    }

    private void onStreamEnded(int stream) {
        Call call = open.remove(stream);
        if (call != null) {
            call.onEnd.run();
        }
    }

    @Override
    public void ended() {
        List<Call> left = List.copyOf(open.values());
        open.clear();
        left.forEach(call -> call.onEnd.run());
    }
}
