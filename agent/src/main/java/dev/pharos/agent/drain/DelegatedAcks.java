package dev.pharos.agent.drain;

import static dev.pharos.wire.internal.DetachedFutures.repeat;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.Client;
import dev.pharos.discovery.internal.ConsumerAckReporter;
import dev.pharos.discovery.internal.SharedSessions;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryKeys;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Acknowledges drains for the agent's DNS, Consul and Eureka clients, which cannot do that themselves. A change of a
 * service is acknowledged when the answers that the agent gave before it have left the clients' caches. The agent
 * counts as a consumer only of the services that were recently looked up.
 *
 * <p>Thread-safe. Recording a lookup takes no lock.
 */
public final class DelegatedAcks implements AutoCloseable {
    private static final long TICK_MILLIS = 200;
    /** The time that a client needs to act on a change, even if it is told at once. */
    private static final long REACTION_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** A blocking query of Consul lasts a little more than ten minutes at most. */
    private static final long INTEREST_NANOS = TimeUnit.MINUTES.toNanos(11);

    private static final long NEVER = -INTEREST_NANOS;

    private final ConsumerAckReporter acks;
    private final DiscoveryKeys keys;
    private final Future<?> ticks;
    private final long origin = System.nanoTime();
    /** Until when clients may cache a known service, by its name in lower case. */
    private final Map<String, AtomicLong> cachedUntil = new ConcurrentHashMap<>();

    private final AtomicLong allCachedUntil = new AtomicLong(NEVER);

    @GuardedBy("this")
    private final Map<String, Service> services = new HashMap<>();

    /** @param dueAt when all clients have seen the snapshot */
    private record Change(ServiceSnapshot snapshot, long dueAt) {}

    public DelegatedAcks(Client client, DiscoveryKeys keys, ScheduledExecutorService timer) {
        this.acks = new ConsumerAckReporter(client, new SharedSessions(client));
        this.keys = keys;
        this.ticks = repeat(timer, this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private long now() {
        return System.nanoTime() - origin;
    }

    /** Records that a client has looked up a service, and may use the answer for the given time. */
    public void onLookup(String service, Duration cacheTime) {
        AtomicLong until = cachedUntil.get(service.toLowerCase(Locale.ROOT));
        if (until != null) {
            until.accumulateAndGet(now() + cacheTime.toNanos(), Math::max);
        }
    }

    /** Records that a client has fetched all services. */
    public void onLookupOfAll(Duration cacheTime) {
        allCachedUntil.accumulateAndGet(now() + cacheTime.toNanos(), Math::max);
    }

    /** Takes a change that the agent's answers now reflect. */
    public synchronized void onChange(String name, Optional<ServiceSnapshot> snapshot) {
        Service service = services.computeIfAbsent(name, Service::new);
        service.latest = new Change(
                snapshot.orElse(ServiceSnapshot.EMPTY), Math.max(now() + REACTION_NANOS, service.cachedUntil()));
    }

    private synchronized void tick() {
        long now = now();
        services.values().forEach(service -> service.acknowledge(now));
        if (services.values().removeIf(service -> service.latest.snapshot().isEmpty())) {
            cachedUntil
                    .keySet()
                    .retainAll(services.keySet().stream()
                            .map(name -> name.toLowerCase(Locale.ROOT))
                            .collect(Collectors.toSet()));
        }
    }

    private final class Service {
        private final String prefix;
        private final AtomicLong ownCachedUntil;
        private Change latest = new Change(ServiceSnapshot.EMPTY, 0);
        /** The next change to acknowledge. Later changes must not postpone it. */
        private Change awaited = latest;
        /** Null while the agent does not count as a consumer. */
        private @Nullable ServiceSnapshot acknowledged;

        Service(String name) {
            this.prefix = acks.prefixOf(keys, name);
            this.ownCachedUntil =
                    cachedUntil.computeIfAbsent(name.toLowerCase(Locale.ROOT), label -> new AtomicLong(NEVER));
        }

        long cachedUntil() {
            return Math.max(ownCachedUntil.get(), allCachedUntil.get());
        }

        void acknowledge(long now) {
            if (now > cachedUntil() + INTEREST_NANOS || latest.snapshot().isEmpty()) {
                if (acknowledged != null) {
                    acks.remove(prefix);
                }
                acknowledged = null;
                awaited = latest;
            } else if (acknowledged == null) {
                acknowledged = awaited.snapshot();
                acks.add(prefix, acknowledged);
            } else if (acknowledged == awaited.snapshot()) {
                awaited = latest;
            } else if (now >= awaited.dueAt()) {
                acks.onChange(prefix, acknowledged, awaited.snapshot());
                acknowledged = awaited.snapshot();
            }
        }
    }

    @Override
    public void close() {
        ticks.cancel(false);
        acks.close();
    }
}
