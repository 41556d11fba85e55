package dev.pharos.server.cluster.peer;

import static dev.pharos.wire.internal.DetachedFutures.repeat;

import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.transport.Inbox;
import dev.pharos.raft.transport.Transport;
import dev.pharos.server.cluster.peer.connection.DeferredInbox;
import dev.pharos.server.cluster.peer.connection.LocalMember;
import dev.pharos.server.cluster.peer.connection.PeerConnectionContext;
import dev.pharos.server.cluster.peer.connection.PeerConnectionOptions;
import dev.pharos.server.cluster.peer.connection.PeerConnections;
import dev.pharos.server.cluster.peer.connection.PeerDialer;
import dev.pharos.server.cluster.peer.connection.PeerListener;
import dev.pharos.server.cluster.peer.connection.PeerThreads;
import dev.pharos.server.network.http.RequestHandler;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The network between members, in etcd's peer protocol, so that members of etcd and of Pharos can form one cluster.
 *
 * <pre>
 *   RaftNode --- send, sendSnapshot ---> PeerNetwork ---> PeerConnections, one for each member
 *   Inbox    <--- DeferredInbox -------- PeerConnections, RaftRequestRouter (/raft, /raft/stream, /raft/snapshot)
 *   files    <--- SnapshotSink, SnapshotSource --- SnapshotReceiver, SnapshotSender
 * </pre>
 *
 * <p>Raft retransmits lost messages, so the network does not. Messages to a member wait in a bounded queue and are sent
 * at most once; messages that don't fit, or whose stream ends, are dropped and reported to the Raft node. The
 * {@link PeerRegistry} replaces its map of connections as a whole, so that the Raft thread finds them without a lock.
 *
 * <p>Requests run on the event loops, and snapshot transfers on threads of their own because they wait for the disk.
 * Thread-safe; nothing blocks except {@link #close}.
 */
public final class PeerNetwork implements Transport, AutoCloseable {
    private static final int RECEIVER_THREADS = 2;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final PeerConnectionContext context;
    private final PeerRegistry registry;
    private final ThreadPoolExecutor receiverThreads;
    private final SnapshotReceiver snapshotReceiver;
    private final SnapshotSender snapshotSender;
    private final RaftRequestRouter requestRouter;
    private final ScheduledFuture<?> heartbeats;

    private PeerNetwork(PeerConnectionContext context, SnapshotTransferPorts snapshots) {
        this.context = context;
        this.registry = new PeerRegistry(context);
        this.receiverThreads = PeerThreads.newPool("peer-snapshot-in-%d", RECEIVER_THREADS, Integer.MAX_VALUE);
        this.snapshotReceiver = new SnapshotReceiver(context, registry, snapshots.sink(), receiverThreads);
        this.snapshotSender = new SnapshotSender(context, snapshots.source());
        this.requestRouter = new RaftRequestRouter(context, registry, snapshotReceiver);
        long nanos = context.options().heartbeatInterval().toNanos();
        this.heartbeats = repeat(
                context.dialer().nextLoop(),
                () -> registry.forEach(PeerConnections::heartbeat),
                nanos,
                nanos,
                TimeUnit.NANOSECONDS);
    }

    /**
     * Starts a network that has no members yet. It closes the dialer, whose event loops must outlive it. Own peer URLs
     * that other members can't connect to are reported, but are no error, because a single member needs none.
     */
    public static PeerNetwork start(
            LocalMember self,
            PeerConnectionOptions options,
            PeerDialer dialer,
            SnapshotTransferPorts snapshots,
            PeerListener listener) {
        PeerRegistry.parseUrls(self.id(), self.peerUrls(), listener);

        PeerConnectionContext context = new PeerConnectionContext(self, options, dialer, new DeferredInbox(), listener);
        return new PeerNetwork(context, snapshots);
    }

    /** Starts passing received messages to the Raft node. Messages that arrived earlier were dropped. */
    public void attach(Inbox inbox) {
        context.inbox().attach(inbox);
    }

    /**
     * Updates the members of the cluster. Connects to new members and disconnects from removed ones; changed peer URLs
     * are used for the next connection attempt.
     *
     * @param addresses the peer URLs of each member; those of this member are ignored
     * @param removed the IDs of members that were removed and can never return
     */
    public void setMembers(Map<Long, List<String>> addresses, Set<Long> removed) {
        registry.update(addresses, removed);
    }

    /** Handles requests for {@code /raft} and the paths below it. */
    public RequestHandler requestHandler() {
        return requestRouter;
    }

    /** Since when the connections to a member have been working, by {@code System.nanoTime}; empty if they aren't. */
    public OptionalLong activeSince(long member) {
        return registry.member(member).map(PeerConnections::activeSince).orElseGet(OptionalLong::empty);
    }

    /** Whether a member is known not to apply the writes of the v2 API. The member reports this when it connects. */
    public boolean lacksV2(long member) {
        return registry.member(member).filter(PeerConnections::lacksV2).isPresent();
    }

    @Override
    public void send(RaftMessage message) {
        if (message instanceof InstallSnapshot) {
            throw new IllegalArgumentException("use sendSnapshot for snapshots");
        }
        PeerConnections peer = registry.connectionsTo(message.to());
        if (peer != null) {
            peer.send(message);
        }
    }

    @Override
    public void sendSnapshot(InstallSnapshot message, SnapshotDelivery delivery) {
        PeerConnections peer = registry.connectionsTo(message.to());
        if (peer == null) {
            delivery.failed();
        } else {
            snapshotSender.send(peer, message, delivery);
        }
    }

    /** Closes all connections within a few seconds. Snapshots that are being sent fail. */
    @Override
    public void close() {
        heartbeats.cancel(false);
        snapshotReceiver.close();
        receiverThreads.shutdown();
        snapshotSender.close();
        registry.close();
        context.dialer().close();
        try {
            if (!receiverThreads.awaitTermination(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                receiverThreads.shutdownNow();
            }
            snapshotSender.awaitTermination(CLOSE_TIMEOUT);
        } catch (InterruptedException interrupted) {
            // Stop waiting; the threads terminate on their own.
            Thread.currentThread().interrupt();
        }
    }

    /** The source and the sink of snapshot transfers. */
    public record SnapshotTransferPorts(SnapshotSource source, SnapshotSink sink) {}

    /** Port: provides the snapshots for other members. */
    @FunctionalInterface
    public interface SnapshotSource {
        /** Opens a snapshot of the current state. May block. */
        OutgoingSnapshot open() throws IOException;
    }

    /** Port: stores the snapshots that other members send. */
    @FunctionalInterface
    public interface SnapshotSink {
        /** Prepares to receive a snapshot. Several may be received at the same time. May block. */
        IncomingSnapshot begin(Snapshot snapshot) throws IOException;
    }

    /** A snapshot that is being received from another member. Used by one thread at a time, which may block. */
    public interface IncomingSnapshot {
        /** Writes the next chunk of the body; the buffer is reused afterwards. */
        void write(ByteBuffer chunk) throws IOException;

        /** Completes the snapshot after the whole body: when this returns, the snapshot survives a crash. */
        void complete() throws IOException;

        /** Deletes everything that was received. Called once, instead of {@link #complete} or after it has failed. */
        void abort();
    }

    /** A snapshot that is being sent to another member. Used by one thread, which may block. */
    public interface OutgoingSnapshot extends AutoCloseable {
        /** Describes exactly what the body contains, which may be newer than the requested snapshot. */
        Snapshot snapshot();

        /** The size of the body. */
        long sizeBytes();

        /** Writes the body, once. */
        void writeTo(OutputStream out) throws IOException;

        /** Releases the snapshot, whether it was sent or not. */
        @Override
        void close();
    }
}
