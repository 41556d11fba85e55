package dev.pharos.spring.internal.registration;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.InstanceStatus;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/**
 * Spring Cloud's service registry. It keeps instances registered, also through an outage of the cluster, until they are
 * deregistered. Thread-safe.
 */
public final class PharosServiceRegistry implements ServiceRegistry<PharosRegistration>, AutoCloseable {
    /** The name that Spring Cloud and Eureka have for {@link InstanceStatus#MAINTENANCE}. */
    private static final String OUT_OF_SERVICE = "OUT_OF_SERVICE";

    private final DiscoveryClient discovery;
    private final Map<PharosRegistration, Entry> entries = new ConcurrentHashMap<>();

    /** Publishes the worse of two statuses, so that neither the operator nor the readiness undoes the other. */
    private static final class Entry {
        final Registration registration;

        @GuardedBy("this")
        private InstanceStatus chosen;

        @GuardedBy("this")
        private boolean isReady = true;

        Entry(Registration registration, InstanceStatus initial) {
            this.registration = registration;
            this.chosen = initial;
        }

        synchronized void setChosen(InstanceStatus status) {
            chosen = status;
            publish();
        }

        synchronized void setReady(boolean ready) {
            isReady = ready;
            publish();
        }

        @GuardedBy("this")
        private void publish() {
            registration.setStatus(isReady ? chosen : chosen.orWorse(InstanceStatus.FAILING));
        }
    }

    public PharosServiceRegistry(DiscoveryClient discovery) {
        this.discovery = discovery;
    }

    /** Starts to register the instance, without waiting. Does nothing if it is registered. */
    @Override
    public void register(@Nullable PharosRegistration instance) {
        if (instance != null) {
            entries.computeIfAbsent(instance, added -> {
                RegistrationRequest request = added.toRequest();
                return new Entry(discovery.register(request), request.status());
            });
        }
    }

    /** Returns the running registration of the instance, with its state and problems; empty if there is none. */
    public Optional<Registration> find(PharosRegistration instance) {
        return Optional.ofNullable(entries.get(instance)).map(entry -> entry.registration);
    }

    /** Returns all running registrations. */
    public List<Registration> registrations() {
        return entries.values().stream().map(entry -> entry.registration).toList();
    }

    /** Marks the instance as draining, waits until its known consumers have seen that, and removes it. */
    @Override
    public void deregister(@Nullable PharosRegistration instance) {
        Entry removed = instance == null ? null : entries.remove(instance);
        if (removed != null) {
            removed.registration.close(Registration.DrainMode.KNOWN_CONSUMERS_ONLY);
        }
    }

    /** Accepts the name of an {@link InstanceStatus}, {@code OUT_OF_SERVICE} or {@code DOWN}, in any case. */
    @Override
    public void setStatus(PharosRegistration instance, String status) {
        Entry entry = entries.get(instance);
        if (entry == null) {
            throw new IllegalStateException(instance + " is not registered");
        }
        entry.setChosen(parse(status));
    }

    private static InstanceStatus parse(String status) {
        try {
            return switch (status.toUpperCase(Locale.ROOT)) {
                case OUT_OF_SERVICE -> InstanceStatus.MAINTENANCE;
                case "DOWN" -> InstanceStatus.FAILING;
                default -> InstanceStatus.parse(status);
            };
        } catch (IllegalArgumentException unknown) {
            throw new IllegalArgumentException(
                    "unknown status " + status + ": use OUT_OF_SERVICE, DOWN or one of "
                            + List.of(InstanceStatus.values()),
                    unknown);
        }
    }

    void setReady(PharosRegistration instance, boolean isReady) {
        entries.computeIfPresent(instance, (same, entry) -> {
            entry.setReady(isReady);
            return entry;
        });
    }

    /** Returns a string: the name of the status, or {@code UNKNOWN} if the instance isn't registered. */
    @Override
    // Spring Cloud lets the caller choose the type.
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <T> T getStatus(PharosRegistration instance) {
        return (T) find(instance)
                .map(registration -> registration.instance().status())
                .map(status -> status == InstanceStatus.MAINTENANCE ? OUT_OF_SERVICE : status.name())
                .orElse("UNKNOWN");
    }

    /** Deregisters all instances at the same time, so that their drain timeouts don't add up. */
    @Override
    public void close() {
        List<Thread> drains = entries.keySet().stream()
                .map(instance -> new Thread(() -> deregister(instance), "pharos-drain"))
                .toList();
        drains.forEach(Thread::start);
        try {
            for (Thread drain : drains) {
                drain.join();
            }
        } catch (InterruptedException interruption) {
            drains.forEach(Thread::interrupt);
            Thread.currentThread().interrupt();
        }
    }
}
