package dev.pharos.benchmarks.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Non-blocking TCP connections on one thread, which owns them and runs their receivers. Opening a connection takes some
 * tens of microseconds; with grpc-java it takes some hundreds, which would distort measurements that open hundreds of
 * connections at once.
 */
final class TcpClientLoop implements AutoCloseable {
    private static final int INPUT_BYTES = 1 << 18;

    private final InetSocketAddress address;
    private final Selector selector;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ByteBuffer input = ByteBuffer.allocateDirect(INPUT_BYTES);
    private volatile boolean closed;

    TcpClientLoop(Endpoint endpoint) {
        this.address = new InetSocketAddress(endpoint.host(), endpoint.port());
        try {
            this.selector = Selector.open();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        Thread thread = new Thread(this::run, "wire");
        thread.setDaemon(true);
        thread.start();
    }

    /** Receives the data of a connection, on the thread of the {@link TcpClientLoop}. */
    interface Receiver {
        /** Consumes as many bytes as possible. The rest is passed again when more bytes have arrived. */
        void received(ByteBuffer bytes);

        void ended();
    }

    /** Runs the task on the thread of this object. */
    void execute(Runnable task) {
        tasks.add(task);
        selector.wakeup();
    }

    /** Opens a connection. Call it only on the thread of this object. */
    Link connect(Receiver receiver) {
        Link link = new Link(receiver);
        link.open();
        return link;
    }

    private void run() {
        try (Selector all = selector) {
            while (!closed) {
                all.select(key -> ((Link) key.attachment()).ready(key));
                for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                    task.run();
                }
            }
            for (SelectionKey key : all.keys()) {
                key.channel().close();
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() {
        closed = true;
        selector.wakeup();
    }

    /** One connection. Use it only on the thread of the {@link TcpClientLoop}. */
    final class Link {
        private final Receiver receiver;
        private final Queue<ByteBuffer> output = new ArrayDeque<>();
        private final SocketChannel channel;
        private byte[] rest = {};

        private Link(Receiver receiver) {
            this.receiver = receiver;
            try {
                this.channel = SocketChannel.open();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        private void open() {
            try {
                channel.configureBlocking(false);
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                boolean connected = channel.connect(address);
                channel.register(selector, connected ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT, this);
            } catch (IOException refused) {
                end();
            }
        }

        void send(byte[] bytes) {
            output.add(ByteBuffer.wrap(bytes));
            if (channel.isConnected()) {
                try {
                    flush();
                } catch (IOException broken) {
                    end();
                }
            }
        }

        private void ready(SelectionKey key) {
            try {
                if (key.isConnectable() && channel.finishConnect()) {
                    flush();
                } else if (key.isWritable()) {
                    flush();
                }
                if (key.isReadable()) {
                    read();
                }
            } catch (IOException broken) {
                end();
            }
        }

        private void flush() throws IOException {
            while (!output.isEmpty()
                    && (channel.write(output.element()) > 0 || !output.element().hasRemaining())) {
                if (!output.element().hasRemaining()) {
                    output.remove();
                }
            }
            channel.keyFor(selector).interestOps(SelectionKey.OP_READ | (output.isEmpty() ? 0 : SelectionKey.OP_WRITE));
        }

        private void read() throws IOException {
            input.clear().put(rest);
            int count = channel.read(input);
            input.flip();
            receiver.received(input);
            rest = new byte[input.remaining()];
            input.get(rest);
            if (count < 0) {
                end();
            }
        }

        private void end() {
            close();
            receiver.ended();
        }

        void close() {
            try {
                channel.close();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }
}
