package dev.pharos.agent.registration;

import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.health.FlapDampingOptions;
import dev.pharos.discovery.health.HealthMonitor;
import dev.pharos.discovery.model.InstanceAttributes;
import dev.pharos.discovery.model.InstanceStatus;
import dev.pharos.discovery.registration.Registration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * The registration of one definition, whose status follows its checks. Thread-safe.
 *
 * <p>It registers only after the first results, and takes over the key of an earlier registration. So neither a restart
 * of the agent nor a changed definition takes a healthy program out of service.
 */
final class RegisteredProgram {
    private final ServiceDefinition definition;
    private final DiscoveryClient discovery;
    private final Optional<HealthMonitor> monitor;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private @Nullable Registration registration;
    private boolean isStopped;

    RegisteredProgram(ServiceDefinition definition, DiscoveryClient discovery) {
        this.definition = definition;
        this.discovery = discovery;
        this.monitor = Optional.of(definition.checks())
                .filter(checks -> !checks.isEmpty())
                .map(checks -> HealthMonitor.start(FlapDampingOptions.defaults(), checks));
        monitor.ifPresentOrElse(checks -> checks.publishTo(this::publish), () -> publish(InstanceStatus.UP, ""));
    }

    private synchronized void publish(InstanceStatus status, String reason) {
        if (isStopped) {
            return;
        }
        InstanceAttributes defined = definition.request().attributes();
        InstanceAttributes attributes =
                status == InstanceStatus.UP ? defined : defined.with(InstanceAttributes.HEALTH, reason);
        if (registration == null) {
            registration =
                    discovery.register(definition.request().withStatus(status).withAttributes(attributes));
            Future<?> unused = registration.registered().whenComplete((revision, failure) -> started.complete(null));
        } else if (registration.instance().status() != status) {
            registration.update(instance -> instance.withStatus(status).withAttributes(attributes));
        }
    }

    /** Completes when the instance has been written for the first time, or never will be. */
    CompletableFuture<Void> started() {
        return started;
    }

    synchronized DefinitionFolder.Status status(String label, String error) {
        Registration current = registration;
        return current == null
                ? new DefinitionFolder.Status(label, Optional.empty(), "checking", error)
                : new DefinitionFolder.Status(
                        label,
                        Optional.of(current.instance()),
                        current.state().name().toLowerCase(Locale.ROOT),
                        error.isEmpty() ? current.problem() : error);
    }

    /** Stops the checks. The instance stays registered until its lease expires. */
    synchronized Optional<Registration> stop() {
        isStopped = true;
        monitor.ifPresent(HealthMonitor::close);
        started.complete(null);
        return Optional.ofNullable(registration);
    }

    /** Drains and deregisters the instance, which takes some seconds. */
    void deregister() {
        stop().ifPresent(Registration::close);
    }
}
