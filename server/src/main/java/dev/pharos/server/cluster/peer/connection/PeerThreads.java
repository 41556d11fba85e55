package dev.pharos.server.cluster.peer.connection;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates the threads for the work with other members that must not run on an event loop. */
public final class PeerThreads {
    private PeerThreads() {}

    /**
     * Creates a pool of daemon threads that terminate when they are idle.
     *
     * @param name of each thread; {@code %d} stands for its number
     */
    public static ThreadPoolExecutor newPool(String name, int threads, int maxQueued) {
        AtomicInteger count = new AtomicInteger();
        ThreadFactory factory = task -> {
            Thread thread = new Thread(task, name.replace("%d", Integer.toString(count.incrementAndGet())));
            thread.setDaemon(true);
            return thread;
        };
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(maxQueued), factory);
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
