package dev.pharos.wire.internal;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Stops event loops promptly and closes all their sockets.
 *
 * <p>{@code shutdownGracefully} without a quiet period is not enough. A loop of Netty 4.2 closes its channels before it
 * runs its tasks, and checks afterwards whether it may exit. If the shutdown begins during a task, the loop exits with
 * its sockets open, and a listener keeps its port. A shutdown hook and the shortest quiet period force one more round.
 */
public final class EventLoopShutdown {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private EventLoopShutdown() {}

    /** Starts the shutdown without waiting for it. Idempotent. */
    public static void begin(EventLoopGroup group) {
        Future<?> unusedEnd = shutDown(group);
    }

    /** Starts the shutdown and waits a few seconds for it to complete. Idempotent. */
    public static void complete(EventLoopGroup group) {
        shutDown(group).awaitUninterruptibly(TIMEOUT.multipliedBy(10).toMillis());
    }

    private static synchronized Future<?> shutDown(EventLoopGroup group) {
        for (EventExecutor executor : group) {
            if (executor instanceof SingleThreadEventExecutor loop && !loop.isShuttingDown()) {
                loop.addShutdownHook(() -> {});
            }
        }
        return group.shutdownGracefully(1, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    }
}
