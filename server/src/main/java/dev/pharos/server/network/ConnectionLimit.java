package dev.pharos.server.network;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import dev.pharos.runtime.budget.ConnectionCloser;
import dev.pharos.server.network.limits.ConnectionActivity;
import dev.pharos.wire.internal.FairBudget;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.util.UncheckedBooleanSupplier;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** Limits the number of open connections on all listeners that share this object. Thread-safe. */
public final class ConnectionLimit {
    /** What happens to a new connection when the limit is reached. */
    public enum WhenFull {
        /** It is closed at once, so that the client can try another member. */
        REJECT,
        /** It replaces the connection that has been silent for the longest time. If all are in use, it is closed. */
        EVICT_SILENT
    }

    private static final int FEW_CONNECTIONS = 8;
    private static final int RESERVE_DIVISOR = 32;

    private final int max;
    private final int maxPerAddress;
    private final Multiset<InetAddress> addresses = ConcurrentHashMultiset.create();
    private final WhenFull whenFull;
    private final Set<Channel> evictable = ConcurrentHashMap.newKeySet();
    private final Runnable onRejected;
    private final AtomicInteger open = new AtomicInteger();

    private volatile Consumer<Channel> charge = connection -> {};

    /**
     * Creates a limit for all connections and for those of one address.
     *
     * @param onRejected called for each rejected or evicted connection, on an event loop; must not block
     */
    public ConnectionLimit(int max, int maxPerAddress, WhenFull whenFull, Runnable onRejected) {
        this.maxPerAddress = maxPerAddress;
        this.whenFull = whenFull;
        this.max = max;
        this.onRejected = onRejected;
    }

    static ConnectionLimit none() {
        return new ConnectionLimit(Integer.MAX_VALUE, Integer.MAX_VALUE, WhenFull.REJECT, () -> {});
    }

    /**
     * Charges each connection from now on. When the member is short of memory, it closes the newest connections of the
     * tenant that holds the most.
     */
    public ConnectionLimit chargedTo(FairBudget memory, long bytesPerConnection) {
        charge = connection -> {
            FairBudget.Account account = ConnectionActivity.of(connection).openAccount(memory);
            account.evictableBy(() -> {
                        onRejected.run();
                        ConnectionCloser.abort(connection);
                    })
                    .charge(bytesPerConnection);
            connection.closeFuture().addListener(closed -> account.close());
        };
        return this;
    }

    public int openConnections() {
        return open.get();
    }

    /**
     * A factory for listening channels that enforce this limit.
     *
     * @param onAccepted receives each connection before the listener adds its handlers
     */
    ChannelFactory<ServerChannel> channels(Class<? extends ServerChannel> type, Consumer<Channel> onAccepted) {
        ChannelFactory<? extends ServerChannel> factory = new ReflectiveChannelFactory<>(type);
        return () -> {
            ServerChannel serverChannel = factory.newChannel();
            serverChannel.config().setRecvByteBufAllocator(new BatchedAccepts());
            serverChannel.pipeline().addLast(new AcceptHandler(onAccepted));
            return serverChannel;
        };
    }

    /**
     * Accepts several connections in each iteration of the event loop. Netty's epoll transport stops after the first
     * one, so on a busy member a new client would wait for one iteration for each connection ahead of it.
     */
    private static final class BatchedAccepts extends DefaultMaxMessagesRecvByteBufAllocator {
        private static final int CONNECTIONS_PER_ITERATION = 16;

        BatchedAccepts() {
            super(CONNECTIONS_PER_ITERATION);
        }

        @Override
        public ExtendedHandle newHandle() {
            return new MaxMessageHandle() {
                @Override
                public int guess() {
                    return 1;
                }

                @Override
                public boolean continueReading(UncheckedBooleanSupplier hasMoreData) {
                    // The superclass continues only if bytes were read, and the NIO transport counts none here.
                    lastBytesRead(1);
                    return super.continueReading(UncheckedBooleanSupplier.TRUE_SUPPLIER);
                }
            };
        }
    }

    /** Handles accepted connections before they are registered with an event loop. */
    @Sharable
    private final class AcceptHandler extends ChannelInboundHandlerAdapter {
        private final Consumer<Channel> onAccepted;

        AcceptHandler(Consumer<Channel> onAccepted) {
            this.onAccepted = onAccepted;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object accepted) {
            Channel connection = (Channel) accepted;
            InetAddress address = connection.remoteAddress() instanceof InetSocketAddress tcp
                    ? tcp.getAddress()
                    : InetAddress.getLoopbackAddress();
            int free = max - open.incrementAndGet();
            int own = addresses.add(address, 1);
            if (own >= maxPerAddress || exceedsShare(own, free) || (free < 0 && !evictSilent(ctx.channel()))) {
                release(address);
                // Counts before closing, so that the count is correct when the client sees the connection end.
                onRejected.run();
                connection.unsafe().closeForcibly();
                return;
            }
            ConnectionActivity.of(connection).markWaiting();
            connection.closeFuture().addListener(closed -> release(address));
            onAccepted.accept(connection);
            ctx.fireChannelRead(connection);
            charge.accept(connection);
            if (whenFull == WhenFull.EVICT_SILENT) {
                evictable.add(connection);
                connection.closeFuture().addListener(closed -> evictable.remove(connection));
            }
        }

        /** One address gets about 94 percent of the connections. The rest is reserved for addresses with few. */
        private boolean exceedsShare(int own, int free) {
            return whenFull == WhenFull.REJECT && own >= FEW_CONNECTIONS && free < ((long) max + own) / RESERVE_DIVISOR;
        }

        private void release(InetAddress address) {
            addresses.remove(address);
            open.decrementAndGet();
        }

        /** The listener accepts nothing more until the evicted connection has released its file descriptor. */
        private boolean evictSilent(Channel listener) {
            long now = System.nanoTime();
            ToLongFunction<Channel> silence =
                    connection -> ConnectionActivity.of(connection).silentNanos(now);
            Channel oldest =
                    evictable.stream().max(Comparator.comparingLong(silence)).orElse(null);
            if (oldest == null || silence.applyAsLong(oldest) < 0 || !evictable.remove(oldest)) {
                return false;
            }
            onRejected.run();
            listener.config().setAutoRead(false);
            oldest.closeFuture().addListener(closed -> listener.config().setAutoRead(true));
            ConnectionCloser.abort(oldest);
            return true;
        }
    }
}
