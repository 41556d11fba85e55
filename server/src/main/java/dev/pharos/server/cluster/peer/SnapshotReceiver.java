package dev.pharos.server.cluster.peer;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.server.cluster.peer.PeerNetwork.IncomingSnapshot;
import dev.pharos.server.cluster.peer.PeerNetwork.SnapshotSink;
import dev.pharos.server.cluster.peer.connection.PeerConnectionContext;
import dev.pharos.server.cluster.peer.connection.PeerListener;
import dev.pharos.server.cluster.peer.connection.SnapshotHeaderCodec;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits and tracks the snapshots that other members are sending to this one: one per member, and few in total.
 * Thread-safe.
 */
final class SnapshotReceiver {
    private static final int MAX_TRANSFERS = 4;

    private final PeerConnectionContext context;
    private final PeerRegistry registry;
    private final SnapshotSink sink;
    private final Executor writerThreads;

    @GuardedBy("this")
    private final Map<Long, SnapshotReceiveRequest> transfers = new HashMap<>();

    @GuardedBy("this")
    private boolean closed;

    SnapshotReceiver(PeerConnectionContext context, PeerRegistry registry, SnapshotSink sink, Executor writerThreads) {
        this.context = context;
        this.registry = registry;
        this.sink = sink;
        this.writerThreads = writerThreads;
    }

    ExchangeListener begin(HttpServerExchange exchange) {
        return new SnapshotReceiveRequest(exchange);
    }

    /**
     * Returns whether there is capacity for a transfer. If the same member is already sending a snapshot, the earlier
     * transfer is aborted: the member has abandoned it, and on a dead connection it would occupy a slot for a long
     * time.
     */
    private boolean admit(long member, SnapshotReceiveRequest request) {
        SnapshotReceiveRequest previous;
        synchronized (this) {
            boolean hasCapacity = transfers.containsKey(member) || transfers.size() < MAX_TRANSFERS;
            if (closed || !hasCapacity) {
                return false;
            }
            previous = transfers.put(member, request);
        }
        if (previous != null) {
            previous.abort("the sender started another transfer");
        }
        return true;
    }

    private synchronized void finished(long member, SnapshotReceiveRequest request) {
        transfers.remove(member, request);
    }

    void close() {
        Map<Long, SnapshotReceiveRequest> open;
        synchronized (this) {
            closed = true;
            open = Map.copyOf(transfers);
        }
        open.values().forEach(request -> request.abort("this member is shutting down"));
    }

    /**
     * Receives one snapshot in a POST request. The event loop reads the header and owns the fields above the line;
     * tasks on {@code writer} save the body and own the fields below it.
     */
    private final class SnapshotReceiveRequest implements ExchangeListener {
        private static final long PAUSE_ABOVE_BYTES = 1 << 20;
        private static final long RESUME_BELOW_BYTES = 256 * 1024;

        private final HttpServerExchange exchange;
        private final PeerListener listener = context.listener();
        private final long startNanos = System.nanoTime();
        private final SnapshotHeaderCodec header =
                new SnapshotHeaderCodec(context.options().limits().maxSnapshotHeaderBytes());
        private final Executor writer = MoreExecutors.newSequentialExecutor(writerThreads);
        private final AtomicLong queuedBytes = new AtomicLong();
        private @Nullable InstallSnapshot message;

        /** See {@link PeerRegistry#reportedId}. Written before the first task is added. */
        private long reportedSender;

        private boolean rejected;
        private boolean bodyEnded;

        // ---- owned by the writer's tasks ----
        private @Nullable IncomingSnapshot incoming;
        private long bytes;
        private boolean done;

        SnapshotReceiveRequest(HttpServerExchange exchange) {
            this.exchange = exchange;
        }

        @Override
        public void onData(ByteBuf chunk) {
            if (message == null && !rejected) {
                readHeader(chunk);
            }
            if (message != null && chunk.isReadable()) {
                enqueue(chunk);
            }
        }

        private void readHeader(ByteBuf chunk) {
            try {
                boolean isWhole = header.decode(chunk);
                exchange.setBufferedBytes(isWhole ? 0 : header.heldBytes());
                if (isWhole) {
                    accept(header.message());
                }
            } catch (MalformedRecordException malformed) {
                rejectMalformed(String.valueOf(malformed.getMessage()));
            }
        }

        private void accept(Optional<RaftMessage> received) {
            if (received.isEmpty() || !(received.get() instanceof InstallSnapshot snapshot)) {
                reject(CompleteHttpResponse.error(400, "wrong raft message type"), "not a snapshot message");
                return;
            }
            Optional<CompleteHttpResponse> rejection = registry.rejection(snapshot);
            if (rejection.isPresent()) {
                reject(rejection.get(), "the sender was removed, or the recipient is another member");
            } else if (!admit(snapshot.from(), this)) {
                reject(CompleteHttpResponse.error(503, "too many concurrent snapshots"), "too many transfers");
            } else {
                message = snapshot;
                exchange.setBufferedBytes(snapshot.snapshot().data().size());
                reportedSender = registry.reportedId(snapshot.from());
                listener.snapshotReceiving(reportedSender);
                onWriter(() -> open(snapshot));
            }
        }

        private void rejectMalformed(String reason) {
            reject(CompleteHttpResponse.error(400, "failed to decode raft message (" + reason + ")"), reason);
        }

        private void reject(CompleteHttpResponse httpResponse, String reason) {
            rejected = true;
            String from = PeerRequestHeaders.senderName(exchange.head(), registry);
            listener.receiveFailed(from, "rejected a snapshot: " + reason);
            exchange.respond(httpResponse);
        }

        private void enqueue(ByteBuf chunk) {
            byte[] copy = new byte[chunk.readableBytes()];
            chunk.readBytes(copy);
            long queued = queuedBytes.addAndGet(copy.length);
            onWriter(() -> write(copy));
            if (queued > PAUSE_ABOVE_BYTES) {
                exchange.pauseBody();
            }
        }

        @Override
        public void onEnd() {
            bodyEnded = true;
            InstallSnapshot snapshot = message;
            if (snapshot != null) {
                onWriter(() -> complete(snapshot));
            } else if (!rejected) {
                rejectMalformed(header.isEmpty() ? "EOF" : "unexpected EOF");
            }
        }

        @Override
        public void onDisconnect() {
            if (!bodyEnded && message != null) {
                abort("the sender closed the connection");
            }
        }

        /** Aborts the snapshot. Thread-safe. */
        void abort(String reason) {
            onWriter(() -> {
                if (!done) {
                    fail(reason);
                }
            });
        }

        private void open(InstallSnapshot snapshot) {
            if (!done) {
                runStep(() -> incoming = sink.begin(snapshot.snapshot()));
            }
        }

        private void write(byte[] chunk) {
            IncomingSnapshot target = incoming;
            if (!done && target != null) {
                bytes += chunk.length;
                runStep(() -> target.write(ByteBuffer.wrap(chunk)));
            }
            long remaining = queuedBytes.addAndGet(-chunk.length);
            if (remaining < RESUME_BELOW_BYTES && remaining + chunk.length >= RESUME_BELOW_BYTES) {
                exchange.executor().execute(exchange::resumeBody);
            }
        }

        private void complete(InstallSnapshot snapshot) {
            IncomingSnapshot target = incoming;
            if (done || target == null) {
                return;
            }
            runStep(target::complete);
            if (!done) {
                done = true;
                finished(snapshot.from(), this);
                listener.received(reportedSender, bytes);
                listener.snapshotReceived(reportedSender, bytes, Duration.ofNanos(System.nanoTime() - startNanos));
                context.inbox().receive(snapshot);
                exchange.respond(CompleteHttpResponse.empty(204));
            }
        }

        private void runStep(Step step) {
            try {
                step.run();
            } catch (IOException | RuntimeException failure) {
                // The sender gets an error and sends the snapshot again, so everything received is deleted.
                fail(String.valueOf(failure.getMessage()));
            }
        }

        private void fail(String reason) {
            done = true;
            IncomingSnapshot target = incoming;
            incoming = null;
            if (target != null) {
                target.abort();
            }
            InstallSnapshot snapshot = message;
            if (snapshot != null) {
                finished(snapshot.from(), this);
                listener.snapshotReceiveFailed(reportedSender, reason);
            }
            exchange.respond(CompleteHttpResponse.error(500, "failed to save KV snapshot (" + reason + ")"));
        }

        private void onWriter(Runnable task) {
            try {
                writer.execute(task);
            } catch (RejectedExecutionException stopped) {
                // The task that ends the transfer is added before the threads stop, so later tasks don't matter.
            }
        }
    }

    /** A step that may block on the disk. */
    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }
}
