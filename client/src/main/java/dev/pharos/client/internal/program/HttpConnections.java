package dev.pharos.client.internal.program;

import dev.pharos.wire.internal.budget.Tenant;
import io.netty.channel.Channel;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Keeps the connections of the listeners on one event loop within their common limits. Belongs to that loop. */
// The pipeline shows that a channel is closed.
@SuppressWarnings("FutureReturnValueIgnored")
public final class HttpConnections {
    private final HttpService.Limits limits;
    private final Map<Tenant, Share> shares = new HashMap<>();
    private int count;
    private long bytes;

    /** What one address has. */
    private static final class Share {
        /** The one that has been quiet for the longest time comes first. */
        final Set<Connection> open = new LinkedHashSet<>();

        /** Includes the requests of closed connections that are still being handled. */
        long bytes;
    }

    public HttpConnections(HttpService.Limits limits) {
        this.limits = limits;
    }

    HttpService.Limits limits() {
        return limits;
    }

    /** Makes room for a new connection. Idle ones go before those that wait for an answer. */
    Connection admit(Channel channel) {
        if (count >= limits.maxConnections()) {
            Set<Connection> most =
                    Collections.max(shares.values(), Comparator.comparingInt(share -> share.open.size())).open;
            most.stream()
                    .filter(each -> !each.isWaiting)
                    .findFirst()
                    .orElseGet(() -> most.iterator().next())
                    .close();
        }
        return new Connection(channel);
    }

    /** A connection, and the memory of its current request and answer. */
    final class Connection {
        final Tenant client;

        /** Whether a request is complete, and not yet answered. */
        boolean isWaiting;

        private final Channel channel;
        private final Share share;
        private long held;

        private Connection(Channel channel) {
            this.channel = channel;
            this.client = Tenant.of(channel.remoteAddress());
            this.share = shares.computeIfAbsent(client, first -> new Share());
            share.open.add(this);
            count++;
            channel.closeFuture().addListener(closed -> forget());
        }

        /** Counts more memory. That may close this connection, or another one. */
        void hold(long more) {
            if (!share.open.contains(this)) {
                return;
            }
            add(more);
            if (bytes > limits.maxMemory()) {
                Collections.max(shares.values(), Comparator.comparingLong(each -> each.bytes)).open.stream()
                        .max(Comparator.comparingLong(each -> each.held))
                        .ifPresent(Connection::close);
            }
        }

        /** Ends a request. */
        void release() {
            add(-held);
            if (share.open.remove(this)) {
                share.open.add(this);
            }
            dropEmptyShare();
        }

        private void add(long more) {
            held += more;
            share.bytes += more;
            bytes += more;
        }

        private void close() {
            forget();
            channel.close();
        }

        private void forget() {
            if (share.open.remove(this)) {
                count--;
                if (!isWaiting) {
                    release();
                }
            }
        }

        private void dropEmptyShare() {
            if (share.open.isEmpty() && share.bytes == 0) {
                shares.remove(client, share);
            }
        }
    }
}
