package dev.pharos.client.internal.channel;

import dev.pharos.client.internal.TransportThread;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;

/** Creates the client's event loop: one daemon thread that does all network I/O and runs all timers. */
final class EventLoopFactory {
    private EventLoopFactory() {}

    // The replacement doesn't exist in Netty 4.1, which many applications use.
    @SuppressWarnings("deprecation")
    static EventLoopGroup create() {
        return new NioEventLoopGroup(1, new EventLoopThreadFactory());
    }

    private static final class EventLoopThreadFactory extends DefaultThreadFactory {
        EventLoopThreadFactory() {
            super("pharos-client", true);
        }

        @Override
        protected Thread newThread(Runnable task, String name) {
            return new EventLoopThread(task, name);
        }
    }

    private static final class EventLoopThread extends FastThreadLocalThread implements TransportThread {
        EventLoopThread(Runnable task, String name) {
            super(task, name);
        }
    }
}
