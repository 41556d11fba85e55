package dev.pharos.runtime.http;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static java.util.Objects.requireNonNull;

import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import io.netty.channel.Channel;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** Keeps the connections of the listeners on one event loop within their common limits. Belongs to that loop. */
public final class HttpConnections {
    private static final long PAGES_BYTES = 8 << 20;

    private final HttpService.Limits limits;
    private final FairBudget memory;

    /** By address. The connection that has been idle for the longest time comes first. */
    private final Map<Tenant, Set<Connection>> open = new HashMap<>();

    private int count;

    /**
     * Creates an empty set of connections.
     *
     * @param memory is charged for the connections; when it is exceeded, connections of the address that holds the
     *     most are closed
     */
    public HttpConnections(HttpService.Limits limits, FairBudget memory) {
        this.limits = limits;
        this.memory = memory;
    }

    /** Creates the connections of a listener that serves a few pages. */
    public static HttpConnections forPages() {
        return new HttpConnections(HttpService.Limits.PAGES, new FairBudget(PAGES_BYTES));
    }

    HttpService.Limits limits() {
        return limits;
    }

    /** Makes room for a new connection. Idle connections are closed before connections that await a response. */
    Connection admit(Channel channel) {
        if (count >= limits.maxConnections()) {
            Set<Connection> most = Collections.max(open.values(), Comparator.comparingInt(Set::size));
            most.stream()
                    .filter(each -> !each.isWaiting)
                    .findFirst()
                    .orElseGet(() -> most.iterator().next())
                    .close();
        }
        return new Connection(channel);
    }

    /** A connection, and the memory of its current request and response. */
    final class Connection {
        final Tenant client;

        /** Whether a complete request is waiting for its response. */
        boolean isWaiting;

        private final Channel channel;
        private final Account account;
        private long requestBytes;
        private boolean isOpen = true;

        private Connection(Channel channel) {
            this.channel = channel;
            this.client = Tenant.of(channel.remoteAddress());
            this.account = memory.open(client).evictableBy(this::evict);
            open.computeIfAbsent(client, first -> new LinkedHashSet<>()).add(this);
            count++;
            channel.closeFuture().addListener(closed -> forget());
            charge(limits.connectionBytes());
        }

        /** Charges more memory, which may close this or another connection. */
        void hold(long more) {
            if (isOpen) {
                requestBytes += more;
                charge(more);
            }
        }

        private void charge(long bytes) {
            account.charge(bytes);
            memory.evictDownTo(memory.capacityBytes());
        }

        /** Ends a request. */
        void release() {
            account.release(requestBytes);
            requestBytes = 0;
            if (isOpen) {
                Set<Connection> own = requireNonNull(open.get(client));
                own.remove(this);
                own.add(this);
            } else {
                account.close();
            }
        }

        private void evict() {
            if (channel.eventLoop().inEventLoop()) {
                close();
            } else if (!channel.eventLoop().isShuttingDown()) {
                channel.eventLoop().execute(this::close);
            }
        }

        private void close() {
            forget();
            detach(channel.close());
        }

        /** A request that is still being handled keeps its memory, and closing the connection again frees nothing. */
        private void forget() {
            if (isOpen) {
                isOpen = false;
                open.computeIfPresent(client, (same, own) -> own.remove(this) && own.isEmpty() ? null : own);
                count--;
                account.stopEviction();
                if (!isWaiting) {
                    release();
                }
            }
        }
    }
}
