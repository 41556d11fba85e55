package dev.pharos.server.cluster.peer;

import dev.pharos.server.cluster.peer.PeerNetwork.SnapshotSink;
import dev.pharos.server.cluster.peer.connection.PeerConnectionContext;
import dev.pharos.server.network.http.HttpServerExchange;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;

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
    private final Map<Long, SnapshotReceiveRequest> transfers = new HashMap<>();
    private boolean closed;

    SnapshotReceiver(PeerConnectionContext context, PeerRegistry registry, SnapshotSink sink, Executor writerThreads) {
        this.context = context;
        this.registry = registry;
        this.sink = sink;
        this.writerThreads = writerThreads;
    }

    SnapshotReceiveRequest begin(HttpServerExchange exchange) {
        return new SnapshotReceiveRequest(exchange, this);
    }

    PeerConnectionContext context() {
        return context;
    }

    PeerRegistry registry() {
        return registry;
    }

    SnapshotSink sink() {
        return sink;
    }

    Executor writerThreads() {
        return writerThreads;
    }

    /**
     * Returns whether there is capacity for a transfer. If the same member is already sending a snapshot, that one is
     * aborted: the member has given it up, and on a silent connection it would occupy its place for a long time.
     */
    boolean admit(long member, SnapshotReceiveRequest request) {
        SnapshotReceiveRequest previous;
        synchronized (this) {
            boolean hasCapacity = transfers.containsKey(member) || transfers.size() < MAX_TRANSFERS;
            if (closed || !hasCapacity) {
                return false;
            }
            previous = transfers.put(member, request);
        }
        if (previous != null) {
            previous.abort("the member has started another transfer");
        }
        return true;
    }

    synchronized void finished(long member, SnapshotReceiveRequest request) {
        transfers.remove(member, request);
    }

    void close() {
        Map<Long, SnapshotReceiveRequest> open;
        synchronized (this) {
            closed = true;
            open = Map.copyOf(transfers);
        }
        open.values().forEach(request -> request.abort("the network is closing"));
    }
}
