package dev.pharos.server.process.warmup;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/**
 * A minimal gRPC client on a plain socket. It loads almost no code, because only the server is to be warmed up. Owned
 * by the warm-up thread.
 */
final class RawGrpcClient {
    private static final int INPUT_BYTES = 1 << 16;

    private final UnixDomainSocketAddress address;
    private final ByteBuffer input = ByteBuffer.allocate(INPUT_BYTES);

    RawGrpcClient(UnixDomainSocketAddress address) {
        this.address = address;
    }

    /**
     * Sends the calls on a new connection and waits for the given number of messages, or for the end of the connection.
     */
    void call(byte[] calls, int responses) throws IOException {
        try (SocketChannel channel = connect(calls)) {
            int remaining = responses;
            input.clear();
            while (remaining > 0 && channel.read(input) >= 0) {
                input.flip();
                remaining -= takeMessages();
                input.compact();
            }
        }
    }

    private int takeMessages() {
        int messages = 0;
        while (input.remaining() >= RawGrpcFrames.HEADER_BYTES) {
            int head = input.getInt(input.position());
            int length = RawGrpcFrames.HEADER_BYTES + (head >>> 8);
            if (input.remaining() < length) {
                break;
            }
            messages += (head & 0xff) == RawGrpcFrames.DATA ? 1 : 0;
            input.position(input.position() + length);
        }
        return messages;
    }

    /** Sends a request and waits until the server closes the connection. */
    void exchange(byte[] request) throws IOException {
        try (SocketChannel channel = connect(request)) {
            while (channel.read(input.clear()) >= 0) {
                // The response isn't used.
            }
        }
    }

    private SocketChannel connect(byte[] first) throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.connect(address);
            ByteBuffer output = ByteBuffer.wrap(first);
            while (output.hasRemaining()) {
                channel.write(output);
            }
            return channel;
        } catch (IOException refused) {
            channel.close();
            throw refused;
        }
    }
}
