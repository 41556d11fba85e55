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
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Non-blocking TCP connections on one thread, which owns them and runs their receivers. Opening a connection takes some
 * tens of microseconds; with grpc-java it takes some hundreds, which would distort measurements that open hundreds of
 * connections at once.
 */
public final class TcpClientLoop implements AutoCloseable {
    private static final int INPUT_BYTES = 1 << 18;

    private final Endpoint endpoint;
    private final Selector selector;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ByteBuffer input = ByteBuffer.allocateDirect(INPUT_BYTES);
    private final Queue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::due));

    /** Links with output. All that a turn of the loop sends on a link leaves together, as with Netty. */
    private final Queue<Link> unflushed = new ArrayDeque<>();

    private volatile boolean closed;

    private record Timer(long due, Runnable task) {}

    public TcpClientLoop(Endpoint endpoint) {
        this.endpoint = endpoint;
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
    public void execute(Runnable task) {
        tasks.add(task);
        selector.wakeup();
    }

    /** Runs a task later. Call it only on the thread of this object, like the next methods. */
    public void schedule(long delayMillis, Runnable task) {
        timers.add(new Timer(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMillis), task));
    }

    Link connect(Receiver receiver) {
        return connect(endpoint, receiver);
    }

    Link connect(Endpoint server, Receiver receiver) {
        Link link = new Link(receiver);
        link.open(new InetSocketAddress(server.host(), server.port()));
        return link;
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
        long now = System.nanoTime();
        while (!timers.isEmpty() && timers.element().due() <= now) {
            timers.remove().task().run();
        }
        flushAll();
    }

    private void flushAll() {
        for (Link link = unflushed.poll(); link != null; link = unflushed.poll()) {
            link.flushIfConnected();
        }
    }

    private void run() {
        try (Selector all = selector) {
            while (!closed) {
                long wait =
                        timers.isEmpty() ? 0 : Math.max(1, (timers.element().due() - System.nanoTime()) / 1_000_000);
                all.select(
                        key -> {
                            ((Link) key.attachment()).ready(key);
                            flushAll();
                        },
                        wait);
                runTasks();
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

        private void open(InetSocketAddress address) {
            try {
                channel.configureBlocking(false);
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                boolean connected = channel.connect(address);
                channel.register(selector, connected ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT, this);
            } catch (IOException rejected) {
                end();
            }
        }

        void send(byte[] bytes) {
            if (output.isEmpty()) {
                unflushed.add(this);
            }
            output.add(ByteBuffer.wrap(bytes));
        }

        private void flushIfConnected() {
            if (channel.isConnected()) {
                try {
                    flush();
                } catch (IOException broken) {
                    end();
                }
            }
        }

        private void ready(SelectionKey key) {
            if (!key.isValid()) {
                return;
            }
            try {
                if (key.isConnectable() && channel.finishConnect()) {
                    flush();
                } else if (key.isWritable()) {
                    flush();
                }
                if (key.isValid() && key.isReadable()) {
                    read();
                }
            } catch (IOException broken) {
                end();
            }
        }

        private void flush() throws IOException {
            channel.write(output.toArray(ByteBuffer[]::new));
            output.removeIf(buffer -> !buffer.hasRemaining());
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
