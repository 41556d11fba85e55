package dev.pharos.spring.internal.discovery;

import dev.pharos.discovery.model.ServiceSnapshot;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClient;
import org.springframework.util.function.SingletonSupplier;
import reactor.core.scheduler.Schedulers;

/**
 * The registries that an application uses in addition to Pharos during a migration, such as Eureka. Spring Cloud would
 * only query the first registry that has a service, so the first migrated instance would get all calls. Thread-safe.
 */
public final class OtherRegistries {
    private static final Log LOG = LogFactory.getLog(OtherRegistries.class);
    private static final String MARK = "pharos";

    /** The properties that mark an application in the other registries as also registered in Pharos. */
    public static final Map<String, Object> MARKING_PROPERTIES = Map.of(
            "eureka.instance.metadata-map." + MARK, "true", "spring.cloud.consul.discovery.metadata." + MARK, "true");

    /** Consul's client makes a request for each lookup, and Spring Cloud's cache is off. */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long FIRST_WAIT_MILLIS = 5000;
    private static final long LATER_WAIT_MILLIS = 200;

    /** A request, and the result for callers: its response, or the previous response if the request is slow. */
    private record Lookup(
            long startNanos,
            CompletableFuture<List<ServiceInstance>> request,
            CompletableFuture<List<ServiceInstance>> result) {}

    private final Supplier<List<DiscoveryClient>> clients;
    private final Map<String, Lookup> lookups = new ConcurrentHashMap<>();

    public OtherRegistries(BeanFactory beans) {
        this.clients = SingletonSupplier.of(() -> beans.getBeanProvider(DiscoveryClient.class)
                .orderedStream()
                .filter(client -> !(client instanceof PharosDiscoveryClient
                        || client instanceof CompositeDiscoveryClient
                        || client instanceof SimpleDiscoveryClient))
                .toList());
    }

    boolean isEmpty() {
        return clients.get().isEmpty();
    }

    /** Never fails. If a registry fails, the previous response is returned. */
    CompletableFuture<List<ServiceInstance>> instances(String service) {
        return lookups.compute(service, this::refresh).result().copy();
    }

    private Lookup refresh(String name, @Nullable Lookup last) {
        if (last != null && (!last.request.isDone() || System.nanoTime() - last.startNanos < MAX_AGE_NANOS)) {
            return last;
        }
        List<ServiceInstance> previous = last == null ? List.of() : last.request.join();
        CompletableFuture<List<ServiceInstance>> request = CompletableFuture.supplyAsync(
                        () -> clients.get().stream()
                                .flatMap(client -> client.getInstances(name).stream())
                                .toList(),
                        Schedulers.boundedElastic()::schedule)
                .exceptionally(failure -> {
                    LOG.warn("Cannot look up " + name + " in the other registry: " + failure);
                    return previous;
                });
        long waitMillis = last == null ? FIRST_WAIT_MILLIS : LATER_WAIT_MILLIS;
        return new Lookup(
                System.nanoTime(),
                request,
                request.copy().completeOnTimeout(previous, waitMillis, TimeUnit.MILLISECONDS));
    }

    /**
     * Returns each instance once. If an instance is in both registries, Pharos takes precedence, because the other
     * registry lists a drained instance for another minute. Such entries are used only if no other instance is left.
     */
    static List<ServiceInstance> merge(
            List<ServiceInstance> own, ServiceSnapshot known, List<ServiceInstance> foreign) {
        Set<String> addresses = new HashSet<>();
        known.instances()
                .forEach(instance ->
                        instance.ports().values().forEach(port -> addresses.add(instance.host() + ":" + port)));
        List<ServiceInstance> all = Stream.concat(
                        own.stream(),
                        foreign.stream()
                                .filter(instance -> instance.getMetadata() == null
                                        || !instance.getMetadata().containsKey(MARK))
                                .filter(instance -> addresses.add(instance.getHost() + ":" + instance.getPort())))
                .toList();
        return all.isEmpty() && known.isEmpty() ? foreign : all;
    }
}
