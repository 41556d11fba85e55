package dev.pharos.agent.compat.consul;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.agent.compat.HttpStatusException;
import dev.pharos.agent.compat.consul.LocalServices.ServiceKey;
import dev.pharos.agent.registration.FailingInstances;
import dev.pharos.agent.registration.ServiceDefinitionDirectory;
import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.InternalClients;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationOptions;
import dev.pharos.discovery.registration.RegistrationOptions.IdConflictPolicy;
import dev.pharos.discovery.registration.RegistrationOptions.Lifetime;
import dev.pharos.discovery.registration.RegistrationOptions.MissingPortPolicy;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.discovery.registration.RegistrationState;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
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
 * Keeps the instances of the local services in the registry, each with the permissions and quotas of its owner. Belongs
 * to their thread.
 *
 * <p>The future of a change completes when the registry has stored the change or is unavailable. It fails if the
 * registry rejects the change.
 */
final class PublishedInstances {
    /** The future of a change that needs no write. */
    static final CompletableFuture<Void> UNCHANGED = CompletableFuture.completedFuture(null);

    /** The TTL outlasts a restart of the agent. */
    private static final RegistrationOptions OPTIONS = new RegistrationOptions(
            Duration.ofSeconds(30),
            Duration.ZERO,
            Duration.ZERO,
            IdConflictPolicy.TAKE_OVER,
            MissingPortPolicy.NO_PORT,
            List.of(),
            Lifetime.OTHER_PROCESS);

    static final long DRAIN_SECONDS = 2;
    private static final long WRITE_SECONDS = 3;

    private final LocalServices.Clients clients;

    /** By token. */
    private final Map<String, Owner> owners = new HashMap<>();

    private final FailingInstances failing;
    private final Executor background;
    private final ScheduledExecutorService thread;

    /** An instance stays here while it drains, and its registration is used again if it returns. */
    private final Map<ServiceKey, Published> registrations = new ConcurrentHashMap<>();

    private final Map<ServiceKey, Future<?>> draining = new HashMap<>();

    /** The registrations of each name, with those that are still being closed. */
    private final Map<String, Integer> counts = new HashMap<>();

    private record Published(Registration registration, Owner owner) {}

    /** The connection of one user, which lasts as long as any of its registrations. */
    private final class Owner {
        final String token;
        final DiscoveryClient discovery;
        final Runnable close;
        int registrations;

        /** A user closes one registration at a time, because each may block a shared thread for seconds. */
        CompletableFuture<?> lastClose = UNCHANGED;

        Owner(String token) {
            this.token = token;
            if (token.isEmpty()) {
                this.discovery = clients.own();
                this.close = () -> {};
            } else {
                String[] login = token.split(":", 2);
                Client client =
                        InternalClients.forUser(clients.forCallers(), new Credentials.UserPassword(login[0], login[1]));
                this.discovery =
                        DiscoveryClient.of(client, DiscoveryOptions.defaults().withKeys(clients.keys()));
                this.close = client::close;
            }
        }

        void release() {
            if (--registrations == 0 && owners.remove(token, this)) {
                background.execute(close);
            }
        }
    }

    PublishedInstances(
            LocalServices.Clients clients,
            FailingInstances failing,
            Executor background,
            ScheduledExecutorService thread) {
        this.clients = clients;
        this.failing = failing;
        this.background = background;
        this.thread = thread;
    }

    boolean has(ConsulService service) {
        return registrations.containsKey(ServiceKey.of(service));
    }

    int count(String name) {
        return counts.getOrDefault(name, 0);
    }

    int count() {
        return counts.values().stream().mapToInt(count -> count).sum();
    }

    /** Thread-safe. */
    List<ServiceDefinitionDirectory.Status> statuses() {
        return registrations.entrySet().stream()
                .map(each -> ServiceDefinitionDirectory.Status.of(
                        each.getKey().id(), each.getValue().registration(), ""))
                .sorted(Comparator.comparing(ServiceDefinitionDirectory.Status::label))
                .toList();
    }

    CompletableFuture<?> put(ConsulInstance next, String zone, String token) {
        ServiceKey key = ServiceKey.of(next.service());
        Optional.ofNullable(draining.remove(key)).ifPresent(end -> end.cancel(false));
        Published before = registrations.get(key);
        Registration registration = before == null ? null : before.registration();
        ServiceInstance instance = next.toRegistry(
                zone,
                registration == null ? Instant.now() : registration.instance().registeredAt());

        boolean hasOtherOwner =
                before != null && (!before.owner().token.equals(token) || owners.get(token) != before.owner());
        if (registration == null || hasOtherOwner) {
            Owner owner = owners.computeIfAbsent(token, Owner::new);
            registration = owner.discovery.register(new RegistrationRequest(
                    instance.service(),
                    Optional.of(instance.id()),
                    Optional.of(instance.host()),
                    instance.ports(),
                    instance.attributes(),
                    instance.weight(),
                    instance.status(),
                    OPTIONS));
            owner.registrations++;
            registrations.put(key, new Published(registration, owner));
            counts.merge(key.name(), 1, Integer::sum);
            if (before != null) {
                // The new registration takes the key over, so the old one ends without a drain.
                whenDone(written(registration), (done, rejected) -> closeLater(key, before), thread);
            }
        } else if (!instance.equals(registration.instance())) {
            registration.update(current -> instance);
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
                    if (late != null && registration.state() == RegistrationState.REJECTED) {
                        throw new HttpStatusException(
                                500,
                                "the agent has saved the registration and keeps retrying, but "
                                        + registration.problem());
                    }
                    return revision;
                });
    }

    /** Drains the instance first, or consumers would mistake many deregistrations for a mass loss. */
    CompletableFuture<?> remove(ConsulService service) {
        ServiceKey key = ServiceKey.of(service);
        Published published = Objects.requireNonNull(registrations.get(key));
        Registration registration = published.registration();
        failing.onDeregistered(registration.instance());
        registration.setStatus(InstanceStatus.DRAINING);
        Future<?> unused =
                draining.put(key, thread.schedule(() -> close(key, published), DRAIN_SECONDS, TimeUnit.SECONDS));
        return written(registration).exceptionally(rejected -> null);
    }

    private void close(ServiceKey key, Published published) {
        Future<?> unused = draining.remove(key);
        registrations.remove(key);
        closeLater(key, published);
    }

    private void closeLater(ServiceKey key, Published published) {
        Owner owner = published.owner();
        owner.lastClose = owner.lastClose.whenCompleteAsync(
                (earlier, failure) -> published.registration().close(Registration.DrainMode.KNOWN_CONSUMERS_ONLY),
                background);
        whenDone(
                owner.lastClose,
                (closed, failure) -> {
                    counts.computeIfPresent(key.name(), (name, count) -> count == 1 ? null : count - 1);
                    owner.release();
                },
                thread);
    }

    /** Disconnects a user whose token is no longer valid, so that its registrations stop trying. Their keys expire. */
    void disconnect(String token) {
        Optional.ofNullable(owners.remove(token)).ifPresent(owner -> background.execute(owner.close));
    }
}
