package dev.pharos.benchmarks.load;

import io.grpc.MethodDescriptor;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A minimal gRPC client on one connection, which the first call opens. Each message of a response counts as a success.
 * Trailers are not read, so a response that ends without enough messages counts as an unknown error. Calls send so
 * little that they don't need flow control. Owned by the thread of the {@link TcpClientLoop}.
 */
final class MinimalGrpcClient implements TcpClientLoop.Receiver {
    private static final byte[] NOTHING = {};
    private static final byte[] SETTINGS_ACK = Frames.frame(Frames.SETTINGS, Frames.ACK, 0, NOTHING);

    private final TcpClientLoop loop;
    private final String authority;
    private final Map<Integer, Consumer<Boolean>> open = new HashMap<>();
    private TcpClientLoop.@Nullable Link link;
    private int nextStream = 1;

    MinimalGrpcClient(TcpClientLoop loop, Endpoint endpoint) {
        this.loop = loop;
        this.authority = endpoint.toString();
    }

    /**
     * Sends the first message of a call, or the only one.
     *
     * @param listener receives true for each message of the response and false at the end
     */
    void call(MethodDescriptor<?, ?> method, byte[] message, Consumer<Boolean> listener) {
        int stream = nextStream;
        nextStream += 2;
        open.put(stream, listener);
        boolean single = method.getType() == MethodDescriptor.MethodType.UNARY;
        link().send(Frames.call(
                stream, method.getFullMethodName(), authority, message, single ? Frames.END_STREAM : 0));
    }

    private TcpClientLoop.Link link() {
        TcpClientLoop.Link known = link;
        if (known == null) {
            known = loop.connect(this);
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

    /** Responses are small: each message comes in one frame, possibly with others for the same listener. */
    private void message(int stream, byte[] payload) {
        Consumer<Boolean> listener = open.get(stream);
        if (listener != null && payload.length > 0) {
            listener.accept(true);
        }
    }

    private void onStreamEnded(int stream) {
        Consumer<Boolean> listener = open.remove(stream);
        if (listener != null) {
            listener.accept(false);
        }
    }

    @Override
    public void ended() {
        Map<Integer, Consumer<Boolean>> left = new HashMap<>(open);
        open.clear();
        left.values().forEach(listener -> listener.accept(false));
    }
}
