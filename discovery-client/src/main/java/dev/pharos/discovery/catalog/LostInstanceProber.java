package dev.pharos.discovery.catalog;

import dev.pharos.client.internal.CallbackThreadPool;
import dev.pharos.formats.registry.ServiceInstance;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects to the instances that self-preservation keeps, to find dead ones. If the connection is refused, the instance
 * is dead: its machine answers, but no program listens at the port any more. A timeout proves nothing, and neither does
 * a connection: a proxy in between may accept it for a dead instance.
 *
 * <p>Thread-safe: guarded by this object's monitor. Up to 16 threads connect while there are instances to probe.
 */
final class LostInstanceProber {
    private static final int MAX_THREADS = 16;
    private static final int CONNECT_TIMEOUT_MILLIS = 1000;
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Consumer<ServiceInstance> onRefused;
    private final Executor executor = CallbackThreadPool.create();
    private final Queue<ServiceInstance> pending = new ArrayDeque<>();
    /** When each preserved instance was last probed, on the monotonic clock. */
    private final Map<ServiceInstance, Long> lastProbed = new HashMap<>();

    private int activeThreads;

    LostInstanceProber(Consumer<ServiceInstance> onRefused) {
        this.onRefused = onRefused;
    }

    /** Probes the instances that weren't probed recently. Doesn't block. */
    synchronized void probe(Collection<ServiceInstance> preserved) {
        lastProbed.keySet().retainAll(preserved);
        pending.retainAll(preserved);
        long now = System.nanoTime();
        for (ServiceInstance instance : preserved) {
            Long last = lastProbed.get(instance);
            if (last == null || now - last > PROBE_INTERVAL_NANOS) {
                lastProbed.put(instance, now);
                pending.add(instance);
            }
        }
        for (; activeThreads < Math.min(MAX_THREADS, pending.size()); activeThreads++) {
            executor.execute(this::runProbes);
        }
    }

    private void runProbes() {
        for (ServiceInstance next = nextInstance(); next != null; next = nextInstance()) {
            if (isRefused(next)) {
                onRefused.accept(next);
            }
        }
    }

    private synchronized @Nullable ServiceInstance nextInstance() {
        ServiceInstance next = pending.poll();
        if (next == null) {
            activeThreads--;
        }
        return next;
    }

    private static boolean isRefused(ServiceInstance instance) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(instance.host(), instance.port()), CONNECT_TIMEOUT_MILLIS);
            return false;
        } catch (ConnectException refused) {
            return true;
        } catch (IOException undecided) {
            return false;
        }
    }
}
