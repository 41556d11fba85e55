package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.Forward;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes to a stream that another member has opened to receive messages. Owned by the event loop of its exchange;
 * {@link #offer}, {@link #heartbeat} and {@link #close} are thread-safe.
 */
final class PeerStreamWriter implements ExchangeListener {
    private static final int MAX_QUEUED_MESSAGES = 4096;
    private static final long MAX_QUEUED_BYTES = 128L << 20;
    private static final long MESSAGE_OVERHEAD_BYTES = 64;
    private static final int MAX_BATCH_BYTES = 256 * 1024;

    /** The result of offering a message. */
    enum OfferResult {
        ACCEPTED,
        FULL,
        CLOSED
    }

    /** How a stream is closed. */
    enum CloseMode {
        /** Ends the HTTP response, so that the member notices the end of the stream. */
        GRACEFUL,
        /** Closes the connection. */
        ABORT
    }

    private final PeerConnections connections;
    private final StreamType type;
    private final HttpServerExchange exchange;
    private final FrameEncoder encoder;
    private final Queue<RaftMessage> queue = new ArrayBlockingQueue<>(MAX_QUEUED_MESSAGES);
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean drainScheduled = new AtomicBoolean();

    /** Whether the stream was blocked at the last heartbeat. */
    private boolean wasBlocked;

    private long blockedSinceNanos;

    private volatile boolean closed;

    PeerStreamWriter(PeerConnections connections, StreamType type, HttpServerExchange exchange) {
        this.connections = connections;
        this.type = type;
        this.exchange = exchange;
        this.encoder = type.newEncoder();
    }

    OfferResult offer(RaftMessage message) {
        if (closed) {
            return OfferResult.CLOSED;
        }
        long bytes = sizeOf(message);
        // A single message always fits, however large it is.
        if (queuedBytes.addAndGet(bytes) > MAX_QUEUED_BYTES + bytes || !queue.offer(message)) {
            queuedBytes.addAndGet(-bytes);
            return OfferResult.FULL;
        }
        if (drainScheduled.compareAndSet(false, true)) {
            exchange.executor().execute(this::drain);
        }
        return closed ? OfferResult.CLOSED : OfferResult.ACCEPTED;
    }

    private void drain() {
        drainScheduled.set(false);
        while (!closed && exchange.isWritable() && !queue.isEmpty()) {
            writeBatch();
        }
    }

    /** Writes the queued messages together, which costs only one write. */
    private void writeBatch() {
        ByteBuf out = Unpooled.EMPTY_BUFFER;
        try {
            out = exchange.allocator().buffer();
            while (out.readableBytes() < MAX_BATCH_BYTES) {
                RaftMessage message = queue.poll();
                if (message == null) {
                    break;
                }
                queuedBytes.addAndGet(-sizeOf(message));
                encoder.writeMessage(message, out);
            }
        } catch (RuntimeException | OutOfMemoryError failure) {
            // The next frame would refer to the lost ones.
            out.release();
            connections.reportDropped("cannot encode a message");
            closeNow(CloseMode.ABORT, "cannot encode a message: " + failure);
            return;
        }
        send(out);
    }

    private void send(ByteBuf out) {
        connections.reportSent(out.readableBytes());
        exchange.write(out);
    }

    @Override
    public void onWritable() {
        wasBlocked = false;
        drain();
    }

    @Override
    public void onDisconnect() {
        closeNow(CloseMode.ABORT, "the peer closed the " + type.pathName() + " stream");
    }

    /** Sends a keep-alive frame. Must be called three times within the read timeout of the member. */
    void heartbeat() {
        exchange.executor().execute(() -> {
            if (closed) {
                return;
            }
            if (exchange.isWritable()) {
                ByteBuf out = exchange.allocator().buffer();
                encoder.writeKeepAlive(out);
                send(out);
            } else if (isBlockedForTooLong(System.nanoTime())) {
                closeNow(CloseMode.ABORT, "the peer stopped reading the " + type.pathName() + " stream");
            }
        });
    }

    private boolean isBlockedForTooLong(long now) {
        if (!wasBlocked) {
            wasBlocked = true;
            blockedSinceNanos = now;
        }
        return now - blockedSinceNanos >= connections.writeTimeout().toNanos();
    }

    void close(CloseMode mode) {
        exchange.executor().execute(() -> closeNow(mode, ""));
    }

    private void closeNow(CloseMode mode, String error) {
        if (closed) {
            return;
        }
        closed = true;
        boolean hasDropped = !queue.isEmpty();
        queue.clear();
        connections.writerClosed(type, this, error);
        if (hasDropped) {
            connections.reportDropped("the " + type.pathName() + " stream was closed");
        }
        if (mode == CloseMode.GRACEFUL) {
            exchange.endResponse();
        } else {
            exchange.abort();
        }
    }

    /** The memory that a message takes, for the limit of the queue. */
    private static long sizeOf(RaftMessage message) {
        long bytes = MESSAGE_OVERHEAD_BYTES;
        if (message instanceof Append append) {
            for (Entry entry : append.entries()) {
                bytes += entry.sizeBytes();
            }
        } else if (message instanceof Forward forward) {
            for (Proposal proposal : forward.proposals()) {
                bytes += proposal.sizeBytes();
            }
        }
        return bytes;
    }
}
