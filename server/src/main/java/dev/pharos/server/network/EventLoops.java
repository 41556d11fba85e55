package dev.pharos.server.network;

import dev.pharos.runtime.budget.FairLoopExecutor;
import dev.pharos.server.config.ServerOptions.ServiceOptions.SocketOptions;
import dev.pharos.wire.internal.EventLoopShutdown;
import dev.pharos.wire.internal.Tenant;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.UnixChannelOption;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;

/** Event loops that listeners and connections share. Uses epoll where it is available. */
public final class EventLoops implements AutoCloseable {
    private static final long CLOSE_MILLIS = 2_000;

    /**
     * Requests with transactions nested 500 levels deep are parsed recursively, for which the default stack of 1 MB is
     * sometimes too small.
     */
    private static final long STACK_BYTES = 8L << 20;

    private final EventLoopGroup group;
    private final boolean nativeLoops = Epoll.isAvailable();

    /** Empty on threads that don't belong to these loops. */
    private final ThreadLocal<Optional<IterationTasks>> iterationTasks =
            ThreadLocal.withInitial(this::tasksOfThisThread);

    private final Map<EventExecutor, FairLoopExecutor> fairExecutors = new HashMap<>();

    private EventLoops(int threads, String name) {
        this.group = new MultiThreadIoEventLoopGroup(
                threads, threads(name), nativeLoops ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        group.forEach(loop -> fairExecutors.put(loop, new FairLoopExecutor(loop)));
    }

    /**
     * Starts the threads.
     *
     * @param name prefix of the thread names
     */
    public static EventLoops start(int threads, String name) {
        return new EventLoops(threads, name);
    }

    private static ThreadFactory threads(String name) {
        return new DefaultThreadFactory(name, true) {
            @Override
            protected Thread newThread(Runnable work, String threadName) {
                return new FastThreadLocalThread(threadGroup, work, threadName, STACK_BYTES);
            }
        };
    }

    public EventLoopGroup group() {
        return group;
    }

    /**
     * Runs a task when the calling event loop has handled the input that it found in this iteration. If the same task
     * is added several times, it runs once. Returns false, and ignores the task, on any thread that isn't one of these
     * loops.
     */
    public boolean runAfterIteration(Runnable task) {
        Optional<IterationTasks> tasks = iterationTasks.get();
        tasks.ifPresent(current -> current.add(task));
        return tasks.isPresent();
    }

    /** Returns whether the calling thread is one of these loops. */
    public boolean isCurrent() {
        return iterationTasks.get().isPresent();
    }

    /** Returns an executor for short tasks of a tenant: on the calling loop, or else on any of these loops. */
    public Executor executorOf(Tenant tenant) {
        EventExecutor loop = iterationTasks.get().map(current -> current.loop).orElseGet(group::next);
        return Objects.requireNonNull(fairExecutors.get(loop)).of(tenant);
    }

    /** Waits until each loop has run the tasks that it has now, but at most a few seconds. Not for these loops. */
    public void awaitTasks() {
        List<Future<?>> markers = new ArrayList<>();
        try {
            group.forEach(loop -> markers.add(loop.submit(() -> {})));
        } catch (RejectedExecutionException closed) {
            return;
        }
        markers.forEach(marker -> marker.awaitUninterruptibly(CLOSE_MILLIS));
    }

    private Optional<IterationTasks> tasksOfThisThread() {
        for (EventExecutor loop : group) {
            if (loop.inEventLoop()) {
                return Optional.of(new IterationTasks(loop));
            }
        }
        return Optional.empty();
    }

    /** The tasks to run at the end of an event loop's iteration. Owned by the thread of the loop. */
    private static final class IterationTasks {
        private final EventExecutor loop;
        private final List<Runnable> tasks = new ArrayList<>();

        IterationTasks(EventExecutor loop) {
            this.loop = loop;
        }

        void add(Runnable task) {
            if (tasks.isEmpty()) {
                // An event loop first handles the input of all its connections, then its tasks.
                loop.execute(this::run);
            }
            if (!tasks.contains(task)) {
                tasks.add(task);
            }
        }

        private void run() {
            List<Runnable> due = List.copyOf(tasks);
            tasks.clear();
            due.forEach(Runnable::run);
        }
    }

    /** The channel type for connections that the server itself opens on these loops. */
    public Class<? extends Channel> clientChannelType() {
        return nativeLoops ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    Class<? extends ServerChannel> serverChannelType(ListenAddress address) {
        if (address instanceof ListenAddress.Tcp) {
            return nativeLoops ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
        }
        if (!nativeLoops) {
            throw ListenException.unsupported(address);
        }
        return EpollServerDomainSocketChannel.class;
    }

    /** Whether several sockets can listen on the same port. */
    public boolean canSharePorts() {
        return nativeLoops || canSharePortsOfJdk();
    }

    private static boolean canSharePortsOfJdk() {
        try (ServerSocketChannel probe = ServerSocketChannel.open()) {
            return probe.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT);
        } catch (IOException noSockets) {
            // Opening the listener will report the reason.
            return false;
        }
    }

    /** The options for a listening socket. */
    List<ChannelOption<Boolean>> options(ListenAddress address, SocketOptions sockets) {
        List<ChannelOption<Boolean>> options = new ArrayList<>();
        if (address instanceof ListenAddress.Tcp && sockets.reuseAddress()) {
            options.add(ChannelOption.SO_REUSEADDR);
        }
        if (address instanceof ListenAddress.Tcp && sockets.reusePort() && canSharePorts()) {
            options.add(
                    nativeLoops
                            ? UnixChannelOption.SO_REUSEPORT
                            : NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT));
        }
        return options;
    }

    static SocketAddress socketAddress(ListenAddress address) {
        if (address instanceof ListenAddress.Tcp tcp) {
            InetSocketAddress resolved = tcp.host().isEmpty()
                    ? new InetSocketAddress(tcp.port())
                    : new InetSocketAddress(tcp.host(), tcp.port());
            if (resolved.isUnresolved()) {
                throw ListenException.unknownHost(tcp);
            }
            return resolved;
        }
        return new DomainSocketAddress(((ListenAddress.Unix) address).path().toFile());
    }

    /** Stops the event loops. Idempotent. */
    @Override
    public void close() {
        EventLoopShutdown.complete(group);
    }
}
