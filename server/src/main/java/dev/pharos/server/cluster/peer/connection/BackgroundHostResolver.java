package dev.pharos.server.cluster.peer.connection;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Resolves host names on another thread, because a DNS lookup would block the event loop. Thread-safe. */
final class BackgroundHostResolver extends AddressResolverGroup<InetSocketAddress> {
    private final Executor lookupThread;

    BackgroundHostResolver(Executor lookupThread) {
        this.lookupThread = lookupThread;
    }

    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor loop) {
        return new EventLoopHostResolver(loop, lookupThread).asAddressResolver();
    }

    /** The resolver for one event loop. */
    private static final class EventLoopHostResolver extends InetNameResolver {
        private final Executor lookupThread;

        EventLoopHostResolver(EventExecutor loop, Executor lookupThread) {
            super(loop);
            this.lookupThread = lookupThread;
        }

        @Override
        protected void doResolve(String name, Promise<InetAddress> promise) {
            byte[] literal = NetUtil.createByteArrayFromIpAddressString(name);
            if (literal == null) {
                lookUp(promise, () -> promise.trySuccess(InetAddress.getByName(name)));
                return;
            }
            try {
                promise.setSuccess(InetAddress.getByAddress(name, literal));
            } catch (UnknownHostException impossible) {
                promise.setFailure(impossible);
            }
        }

        @Override
        protected void doResolveAll(String name, Promise<List<InetAddress>> promise) {
            lookUp(promise, () -> promise.trySuccess(List.of(InetAddress.getAllByName(name))));
        }

        private void lookUp(Promise<?> promise, Lookup lookup) {
            try {
                lookupThread.execute(() -> {
                    try {
                        lookup.run();
                    } catch (UnknownHostException unknown) {
                        promise.tryFailure(unknown);
                    }
                });
            } catch (RejectedExecutionException rejected) {
                promise.tryFailure(rejected);
            }
        }
    }

    /** A blocking DNS lookup. */
    @FunctionalInterface
    private interface Lookup {
        void run() throws UnknownHostException;
    }
}
