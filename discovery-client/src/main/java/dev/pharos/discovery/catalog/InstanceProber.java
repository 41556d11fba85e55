package dev.pharos.discovery.catalog;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.internal.CallbackThreadPool;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.internal.Reachability;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Connects to the instances that a catalog has doubts about. The services take turns, so that the silent instances of
 * one do not delay the others.
 *
 * <p>Thread-safe. Up to 16 threads connect while probes are due. The callbacks run without a lock.
 */
final class InstanceProber {
    private static final int MAX_THREADS = 16;

    private final Function<String, Optional<ServiceInstance>> nextDue;
    private final BiConsumer<ServiceInstance, Reachability> onResult;
    private final Executor executor = CallbackThreadPool.create();

    @GuardedBy("this")
    private final Set<String> services = new LinkedHashSet<>();

    @GuardedBy("this")
    private int threads;

    /** @param nextDue takes the next instance of a service that should be probed */
    InstanceProber(
            Function<String, Optional<ServiceInstance>> nextDue, BiConsumer<ServiceInstance, Reachability> onResult) {
        this.nextDue = nextDue;
        this.onResult = onResult;
    }

    /** Begins to probe the due instances of a service. Does not block. */
    synchronized void probe(String service) {
        if (services.add(service) && threads < MAX_THREADS) {
            threads++;
            executor.execute(this::run);
        }
    }

    private void run() {
        for (Optional<String> service = nextService(); service.isPresent(); service = nextService()) {
            Optional<ServiceInstance> instance = nextDue.apply(service.get());
            if (instance.isPresent()) {
                probe(service.get());
                onResult.accept(
                        instance.get(),
                        Reachability.of(instance.get().host(), instance.get().port()));
            }
        }
    }

    private synchronized Optional<String> nextService() {
        Optional<String> next = services.stream().findFirst();
        if (next.isPresent()) {
            services.remove(next.get());
        } else {
            threads--;
        }
        return next;
    }
}
