package dev.pharos.agent.registration;

import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.health.FlapDampingOptions;
import dev.pharos.discovery.health.HealthMonitor;
import dev.pharos.discovery.health.HealthState;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The registration of one instance, whose status follows its checks. Thread-safe.
 *
 * <p>It takes over the key of an earlier run of the agent. New checks don't know yet that the program was healthy, so
 * their first bad result only counts if it lasts. Therefore neither a restart of the agent nor a changed definition
 * takes a healthy program out of service.
 */
final class RegisteredProgram {
    private static final System.Logger LOG = System.getLogger(RegisteredProgram.class.getName());

    private final DiscoveryClient discovery;
    private final FailingInstances failing;

    /** Guarded by {@code this}, like the fields below. */
    private ServiceDefinition definition;

    private Optional<HealthMonitor> monitor = Optional.empty();
    private @Nullable Registration registration;

    /** Increases whenever the checks are stopped, so that their late results are ignored. */
    private int generation;

    private boolean areChecksTrusted;

    RegisteredProgram(ServiceDefinition definition, DiscoveryClient discovery, FailingInstances failing) {
        this.definition = definition;
        this.discovery = discovery;
        this.failing = failing;
    }

    synchronized String instanceName() {
        return definition.instanceName();
    }

    /** Starts the checks of a definition with the same instance name. The TTL of a registration can't change. */
    synchronized void apply(ServiceDefinition next) {
        stop();
        definition = next;
        areChecksTrusted = false;
        int current = generation;
        if (next.checks().isEmpty()) {
            publish(current, InstanceStatus.UP, "");
            return;
        }
        HealthMonitor started =
                HealthMonitor.start(next.request().service(), FlapDampingOptions.defaults(), next.checks());
        monitor = Optional.of(started);
        started.publishTo((status, reason) -> publish(current, status, reason));
        long patience = next.checks().stream()
                .mapToLong(check -> check.interval().toMillis() * check.fall())
                .max()
                .orElseThrow();
        CompletableFuture.delayedExecutor(
                        Math.min(patience, next.request().options().ttl().toMillis() / 3), TimeUnit.MILLISECONDS)
                .execute(() -> trustChecks(current, started));
    }

    private synchronized void trustChecks(int checksGeneration, HealthMonitor checks) {
        if (checksGeneration == generation && !areChecksTrusted) {
            areChecksTrusted = true;
            HealthState state = checks.state();
            publish(generation, state.health().status(), state.reason());
        }
    }

    private synchronized void publish(int checksGeneration, InstanceStatus status, String reason) {
        if (checksGeneration != generation || (status != InstanceStatus.UP && !areChecksTrusted)) {
            return;
        }
        areChecksTrusted = true;
        RegistrationRequest request = definition.request();
        InstanceAttributes attributes = status == InstanceStatus.UP
                ? request.attributes()
                : request.attributes().with(InstanceAttributes.HEALTH, reason);
        if (registration == null || registration.instance().status() != status) {
            LOG.log(System.Logger.Level.INFO, "{0} is {1}", definition.instanceName(), status.text());
        }
        if (registration == null) {
            registration = discovery.register(request.withStatus(status).withAttributes(attributes));
        } else {
            update(registration, status, attributes);
        }
        failing.set(registration.instance(), reason);
    }

    private void update(Registration current, InstanceStatus status, InstanceAttributes attributes) {
        RegistrationRequest request = definition.request();
        ServiceInstance next = current.instance()
                .withAddress(request.host().orElseThrow(), request.ports())
                .withWeight(request.weight())
                .withStatus(status)
                .withAttributes(attributes);
        if (!next.equals(current.instance())) {
            current.update(before -> next);
        }
    }

    synchronized ServiceDefinitionFolder.Status status(String label, String error) {
        Registration current = registration;
        return current == null
                ? new ServiceDefinitionFolder.Status(label, Optional.empty(), "checking", error)
                : ServiceDefinitionFolder.Status.of(label, current, error);
    }

    /** Stops the checks. The instance stays registered until its lease expires. */
    synchronized void stop() {
        generation++;
        monitor.ifPresent(HealthMonitor::close);
    }

    /** Takes the instance out of service at once, and deregisters it in the background, which takes some seconds. */
    synchronized void deregister(Executor background) {
        stop();
        Registration current = registration;
        if (current != null) {
            failing.onDeregistered(current.instance());
            current.setStatus(InstanceStatus.DRAINING);
            background.execute(current::close);
        }
    }
}
