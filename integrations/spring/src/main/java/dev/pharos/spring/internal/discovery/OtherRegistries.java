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
 * The registries that an application uses beside Pharos during a migration, such as Eureka. Spring Cloud would only ask
 * the first that knows a service, so the first instance to move would get all calls. Thread-safe.
 */
public final class OtherRegistries {
    private static final Log LOG = LogFactory.getLog(OtherRegistries.class);
    private static final String MARK = "pharos";

    /** With these, an application says in the other registries that it is in Pharos, too. */
    public static final Map<String, Object> MARKING_PROPERTIES = Map.of(
            "eureka.instance.metadata-map." + MARK, "true", "spring.cloud.consul.discovery.metadata." + MARK, "true");

    /** Consul's client makes a request for each lookup, and Spring Cloud's cache is off. */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long FIRST_WAIT_MILLIS = 5000;
    private static final long LATER_WAIT_MILLIS = 200;

    /** A request, and what callers get: its answer, or the former one if it is slow. */
    private record Lookup(
            long startNanos,
            CompletableFuture<List<ServiceInstance>> request,
            CompletableFuture<List<ServiceInstance>> answer) {}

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

    /** Never fails: a registry that does so keeps its last answer. */
    CompletableFuture<List<ServiceInstance>> instances(String service) {
        return lookups.compute(service, this::refresh).answer().copy();
    }

    private Lookup refresh(String name, @Nullable Lookup last) {
        if (last != null && (!last.request.isDone() || System.nanoTime() - last.startNanos < MAX_AGE_NANOS)) {
            return last;
        }
        List<ServiceInstance> former = last == null ? List.of() : last.request.join();
        CompletableFuture<List<ServiceInstance>> request = CompletableFuture.supplyAsync(
                        () -> clients.get().stream()
                                .flatMap(client -> client.getInstances(name).stream())
                                .toList(),
                        Schedulers.boundedElastic()::schedule)
                .exceptionally(failure -> {
                    LOG.warn("Cannot look up " + name + " in the other registry: " + failure);
                    return former;
                });
        long waitMillis = last == null ? FIRST_WAIT_MILLIS : LATER_WAIT_MILLIS;
        return new Lookup(
                System.nanoTime(),
                request,
                request.copy().completeOnTimeout(former, waitMillis, TimeUnit.MILLISECONDS));
    }

    /**
     * Returns each instance once. For one that is in both registries, Pharos decides: the other still lists it for a
     * minute after it has drained. Only if nothing else is left are such entries used.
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
