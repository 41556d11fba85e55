package dev.pharos.agent.consul;

import dev.pharos.agent.front.RefusedException;
import dev.pharos.agent.registration.FailingInstances;
import dev.pharos.agent.registration.ServiceDefinitionFolder;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationOptions;
import dev.pharos.discovery.registration.RegistrationOptions.IdConflictPolicy;
import dev.pharos.discovery.registration.RegistrationOptions.MissingPortPolicy;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.discovery.registration.RegistrationState;
import dev.pharos.wire.registry.InstanceAttributes;
import dev.pharos.wire.registry.InstanceStatus;
import dev.pharos.wire.registry.ServiceInstance;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the instances of the local services in the registry. Belongs to their thread.
 *
 * <p>The future of a change completes when the registry has it, or is away. It fails if the registry refuses.
 */
// The ignored futures are the last stages of their chains.
@SuppressWarnings("FutureReturnValueIgnored")
final class PublishedInstances {
    /** The future of a change that needs no write. */
    static final CompletableFuture<Void> UNCHANGED = CompletableFuture.completedFuture(null);

    /** The TTL outlasts a restart of the agent. */
    private static final RegistrationOptions OPTIONS = new RegistrationOptions(
            Duration.ofSeconds(30), Duration.ZERO, IdConflictPolicy.TAKE_OVER, MissingPortPolicy.NO_PORT, List.of());

    private static final long DRAIN_SECONDS = 2;
    private static final long WRITE_SECONDS = 3;

    private final DiscoveryClient discovery;
    private final FailingInstances failing;
    private final Executor background;
    private final ScheduledExecutorService thread;

    /** An instance stays here while it drains, and its registration is used again if it returns. */
    private final Map<Key, Registration> registrations = new ConcurrentHashMap<>();

    private final Map<Key, Future<?>> draining = new HashMap<>();
    private final Map<Key, Integer> sizes = new HashMap<>();

    /** The registrations of each name, with those that are still being closed. */
    private final Map<String, Integer> counts = new HashMap<>();

    private record Key(String name, String id) {
        static Key of(ConsulService service) {
            return new Key(service.name(), service.id());
        }
    }

    PublishedInstances(
            DiscoveryClient discovery, FailingInstances failing, Executor background, ScheduledExecutorService thread) {
        this.discovery = discovery;
        this.failing = failing;
        this.background = background;
        this.thread = thread;
    }

    boolean has(ConsulService service) {
        return registrations.containsKey(Key.of(service));
    }

    int count(String name) {
        return counts.getOrDefault(name, 0);
    }

    int count() {
        return counts.values().stream().mapToInt(count -> count).sum();
    }

    /** Returns about how large the registrations of a service are. */
    long bytes(String name) {
        return sizes.entrySet().stream()
                .filter(each -> each.getKey().name().equals(name))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    long bytes() {
        return sizes.values().stream().mapToLong(size -> size).sum();
    }

    /** Thread-safe. */
    List<ServiceDefinitionFolder.Status> statuses() {
        return registrations.entrySet().stream()
                .map(each -> ServiceDefinitionFolder.Status.of(each.getKey().id(), each.getValue(), ""))
                .sorted(Comparator.comparing(ServiceDefinitionFolder.Status::label))
                .toList();
    }

    CompletableFuture<?> put(ConsulInstance next, String zone) {
        Key key = Key.of(next.service());
        Optional.ofNullable(draining.remove(key)).ifPresent(end -> end.cancel(false));
        Registration registration = registrations.get(key);
        ServiceInstance instance = next.toRegistry(
                zone,
                registration == null ? Instant.now() : registration.instance().registeredAt());
        sizes.put(key, instance.attributes().origin().length());
        if (registration == null) {
            registration = discovery.register(new RegistrationRequest(
                    instance.service(),
                    Optional.of(instance.id()),
                    Optional.of(instance.host()),
                    instance.ports(),
                    instance.attributes(),
                    instance.weight(),
                    instance.status(),
                    OPTIONS));
            registrations.put(key, registration);
            counts.merge(key.name(), 1, Integer::sum);
        } else if (!instance.equals(registration.instance())) {
            registration.update(before -> instance);
        } else if (registration.registered().isDone()) {
            return UNCHANGED;
        }
        failing.set(
                registration.instance(), instance.attributes().metadata().getOrDefault(InstanceAttributes.HEALTH, ""));
        return written(registration);
    }

    private static CompletableFuture<?> written(Registration registration) {
        return registration
                .registered()
                .orTimeout(WRITE_SECONDS, TimeUnit.SECONDS)
                .handle((revision, late) -> {
                    if (late != null && registration.state() == RegistrationState.REFUSED) {
                        throw new RefusedException(
                                500,
                                "the agent has saved it and keeps trying, but " + registration.problem()
                                        + "; if the agent's own user lacks the grant, see \"Users\" in"
                                        + " docs/use/consul.md");
                    }
                    return revision;
                });
    }

    /** Without the notice that it drains, consumers would take many deregistrations for a mass loss. */
    CompletableFuture<?> remove(ConsulService service) {
        Key key = Key.of(service);
        Registration registration = Objects.requireNonNull(registrations.get(key));
        failing.onDeregistered(registration.instance());
        registration.setStatus(InstanceStatus.DRAINING);
        draining.put(key, thread.schedule(() -> close(key, registration), DRAIN_SECONDS, TimeUnit.SECONDS));
        return written(registration).exceptionally(refused -> null);
    }

    private void close(Key key, Registration registration) {
        draining.remove(key);
        registrations.remove(key);
        sizes.remove(key);
        CompletableFuture.runAsync(() -> registration.close(Registration.DrainMode.KNOWN_CONSUMERS_ONLY), background)
                .whenCompleteAsync(
                        (closed, failure) ->
                                counts.computeIfPresent(key.name(), (name, count) -> count == 1 ? null : count - 1),
                        thread);
    }
}
