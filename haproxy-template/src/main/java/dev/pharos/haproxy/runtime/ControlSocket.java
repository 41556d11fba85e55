package dev.pharos.haproxy.runtime;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/**
 * A client for HAProxy's runtime API: the socket of a worker or of the master. Each request uses a new connection, so
 * that none is left open to a process that was replaced. Thread-safe; requests block until the response is complete.
 * An address is the absolute path of a socket, or a host with a port.
 */
public final class ControlSocket {
    private static final int CHUNK_BYTES = 65_536;

    private static final Duration OPEN_CHECK_TIMEOUT = Duration.ofSeconds(1);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The master's response to a command for a worker that isn't running yet or any more. */
    private static final Pattern NO_WORKER = Pattern.compile("^Can't (find|connect to) the target");

    /**
     * How long to retry a master that doesn't respond: during a reload it restarts itself and reads its configuration.
     */
    private static final Duration MASTER_RETRY_TIME = Duration.ofSeconds(2);

    /** Nothing was executed, so the request can be repeated. */
    private static final class NotReachableException extends IOException {
        private static final long serialVersionUID = 1;

        NotReachableException(String message) {
            super(message);
        }
    }

    private final String name;
    private final SocketAddress address;
    private final Duration retryTime;

    private ControlSocket(String name, Duration retryTime) {
        this.name = name;
        this.address = parseAddress(name);
        this.retryTime = retryTime;
    }

    /** Creates a client for a worker's socket, which {@code stats socket} configures. Doesn't connect yet. */
    public static ControlSocket ofWorker(String address) {
        return new ControlSocket(address, Duration.ZERO);
    }

    /** Creates a client for the master's socket, the value of HAProxy's option {@code -S}. Doesn't connect yet. */
    public static ControlSocket ofMaster(String address) {
        return new ControlSocket(address, MASTER_RETRY_TIME);
    }

    /** Returns whether the socket accepts connections now. */
    public boolean isOpen() {
        try (SocketChannel channel = connect(OPEN_CHECK_TIMEOUT)) {
            return channel.isConnected();
        } catch (IOException failure) {
            return false;
        }
    }

    /**
     * Sends a line, and returns the complete response.
     *
     * @throws IOException if nothing listens at the address, or the response isn't complete before the timeout
     */
    public String ask(String line, Duration timeout) throws IOException {
        long deadline = System.nanoTime() + retryTime.toNanos();
        while (true) {
            try {
                return askOnce(line, timeout);
            } catch (NotReachableException failure) {
                if (System.nanoTime() > deadline || Thread.currentThread().isInterrupted()) {
                    throw failure;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private String askOnce(String line, Duration timeout) throws IOException {
        long deadline = System.nanoTime() + timeout.toNanos();
        try (SocketChannel channel = connect(timeout);
                Selector selector = Selector.open()) {
            channel.configureBlocking(false);
            channel.register(selector, SelectionKey.OP_WRITE);
            ByteBuffer question = ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.UTF_8));
            while (question.hasRemaining()) {
                await(selector, deadline);
                channel.write(question);
            }
            // The master keeps the connection open until our side is closed.
            channel.shutdownOutput();
            channel.register(selector, SelectionKey.OP_READ);
            String answer = read(channel, selector, deadline);
            if (NO_WORKER.matcher(answer).find()) {
                throw new NotReachableException("the HAProxy master at " + name + " has no worker");
            }
            return answer;
        }
    }

    private SocketChannel connect(Duration timeout) throws IOException {
        boolean isLocal = address instanceof UnixDomainSocketAddress;
        SocketChannel channel = isLocal ? SocketChannel.open(StandardProtocolFamily.UNIX) : SocketChannel.open();
        try {
            if (isLocal) {
                channel.connect(address);
            } else {
                channel.socket().connect(address, Math.toIntExact(timeout.toMillis()));
            }
            return channel;
        } catch (IOException failure) {
            channel.close();
            throw new NotReachableException("cannot connect to " + name + ": " + failure.getMessage());
        }
    }

    private String read(SocketChannel channel, Selector selector, long deadline) throws IOException {
        ByteArrayOutputStream answer = new ByteArrayOutputStream();
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        while (true) {
            await(selector, deadline);
            int length = channel.read(chunk);
            if (length < 0) {
                return answer.toString(StandardCharsets.UTF_8);
            }
            answer.write(chunk.array(), 0, chunk.position());
            chunk.clear();
        }
    }

    private void await(Selector selector, long deadline) throws IOException {
        long millis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
        if (millis <= 0 || selector.select(millis) == 0) {
            throw new SocketTimeoutException(name + " did not respond in time");
        }
        selector.selectedKeys().clear();
    }

    @Override
    public String toString() {
        return name;
    }

    /** Parses the address of a socket in HAProxy's notation: {@code /run/haproxy.sock} or {@code 127.0.0.1:9999}. */
    private static SocketAddress parseAddress(String text) {
        String plain = text.replaceFirst("^(unix|ipv4|ipv6)@", "");
        if (plain.startsWith("/")) {
            return UnixDomainSocketAddress.of(plain);
        }
        int colon = plain.lastIndexOf(':');
        if (colon <= 0 || !plain.substring(colon + 1).matches("[0-9]{1,5}")) {
            throw new IllegalArgumentException(
                    "'" + text + "' is neither the absolute path of a socket nor an address with a port");
        }
        return new InetSocketAddress(plain.substring(0, colon), Integer.parseInt(plain.substring(colon + 1)));
    }
}
