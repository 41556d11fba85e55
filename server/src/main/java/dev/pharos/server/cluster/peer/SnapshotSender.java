package dev.pharos.server.cluster.peer;

import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.transport.Transport.SnapshotDelivery;
import dev.pharos.server.cluster.peer.PeerNetwork.OutgoingSnapshot;
import dev.pharos.server.cluster.peer.PeerNetwork.SnapshotSource;
import dev.pharos.server.cluster.peer.connection.PeerConnectionContext;
import dev.pharos.server.cluster.peer.connection.PeerConnections;
import dev.pharos.server.cluster.peer.connection.PeerListener;
import dev.pharos.server.cluster.peer.connection.PeerThreads;
import dev.pharos.server.cluster.peer.connection.PeerUrl;
import dev.pharos.server.cluster.peer.connection.SnapshotHeaderCodec;
import dev.pharos.server.cluster.peer.connection.SnapshotUploadStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Sends snapshots to other members on threads of its own, a few at a time. Thread-safe. */
final class SnapshotSender {
    private static final int MAX_TRANSFERS = 2;
    private static final int MAX_QUEUED = 16;

    private final PeerConnectionContext context;
    private final SnapshotSource source;
    private final PeerListener listener;
    private final ThreadPoolExecutor threads;

    SnapshotSender(PeerConnectionContext context, SnapshotSource source) {
        this.context = context;
        this.source = source;
        this.listener = context.listener();
        this.threads = PeerThreads.newPool("peer-snapshot-out-%d", MAX_TRANSFERS, MAX_QUEUED);
    }

    /** Sends a snapshot asynchronously and always reports the outcome to {@code delivery}. */
    void send(PeerConnections peer, InstallSnapshot message, SnapshotDelivery delivery) {
        SnapshotTransfer transfer = new SnapshotTransfer(peer, message, delivery);
        try {
            threads.execute(transfer);
        } catch (RejectedExecutionException rejected) {
            transfer.fail("too many snapshots are queued, or this member is shutting down");
        }
    }

    /** Aborts all transfers. */
    void close() {
        for (Runnable waiting : threads.shutdownNow()) {
            ((SnapshotTransfer) waiting).fail("this member is shutting down");
        }
    }

    void awaitTermination(Duration timeout) throws InterruptedException {
        threads.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Sends one snapshot to one member. Owned by the thread that runs it. */
    private final class SnapshotTransfer implements Runnable {
        private final PeerConnections peer;
        private final InstallSnapshot message;
        private final SnapshotDelivery delivery;
        private final long startNanos = System.nanoTime();

        SnapshotTransfer(PeerConnections peer, InstallSnapshot message, SnapshotDelivery delivery) {
            this.peer = peer;
            this.message = message;
            this.delivery = delivery;
        }

        @Override
        public void run() {
            String error = "the transfer ended unexpectedly";
            try {
                listener.snapshotSending(peer.member());
                error = transfer();
            } finally {
                if (error.isEmpty()) {
                    delivery.delivered();
                } else {
                    fail(error);
                }
            }
        }

        /** Sends the snapshot and returns the error message; empty after success. */
        private String transfer() {
            PeerUrl url = peer.currentUrl().orElse(null);
            if (url == null) {
                return "the member has no usable peer URL";
            }
            try {
                long bytes = upload(url);
                peer.markActive();
                listener.sent(peer.member(), bytes);
                listener.snapshotSent(peer.member(), bytes, Duration.ofNanos(System.nanoTime() - startNanos));
                return "";
            } catch (IOException | RuntimeException failure) {
                // The Raft leader is notified and tries again later.
                peer.markUrlFailed(url);
                return "sending failed: " + failure.getMessage();
            }
        }

        private long upload(PeerUrl url) throws IOException {
            try (OutgoingSnapshot snapshot = source.open();
                    SnapshotUploadStream upload = SnapshotUploadStream.open(context, url)) {
                ByteBuf header = Unpooled.directBuffer();
                SnapshotHeaderCodec.write(new InstallSnapshot(message.envelope(), snapshot.snapshot()), header);
                upload.send(header);
                long headerBytes = upload.bytes();
                snapshot.writeTo(upload);
                long bodyBytes = upload.bytes() - headerBytes;
                if (bodyBytes != snapshot.sizeBytes()) {
                    throw new IOException("the body has " + bodyBytes + " bytes instead of " + snapshot.sizeBytes());
                }
                upload.finish();
                return upload.bytes();
            }
        }

        void fail(String reason) {
            peer.markFailed("a snapshot transfer failed: " + reason);
            listener.sendFailed(peer.member(), reason);
            listener.snapshotSendFailed(peer.member(), reason);
            context.inbox().unreachable(peer.member());
            delivery.failed();
        }
    }
}
