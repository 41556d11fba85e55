package dev.pharos.discovery.registration;

import dev.pharos.discovery.health.HealthCheck;
import dev.pharos.discovery.registration.RegistrationOptions.IdConflictPolicy;
import dev.pharos.discovery.registration.RegistrationOptions.Lifetime;
import dev.pharos.discovery.registration.RegistrationOptions.MissingPortPolicy;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * An immutable description of an instance to register. Only the name of the service is required. The port is detected
 * if this application listens on a single port, or if {@code server.port}, {@code SERVER_PORT} or {@code PORT}
 * specifies a port.
 *
 * <pre>{@code
 * RegistrationRequest.of("orders")
 *         .withPort("http", 8080)
 *         .withAttributes(InstanceAttributes.EMPTY.withZone("a"))
 *         .withChecks(HealthCheck.http("http://127.0.0.1:8080/health"))
 * }</pre>
 *
 * @param id the id of the instance, by default {@code HOST:PORT} with the main port. No other process can listen on
 *     that address, so an instance that is already registered under the default id is dead, and is replaced
 * @param host the host to register, which is detected by default (see {@link AdvertisedAddress})
 * @param ports the ports by name, with the main port first. If the map is empty, the port is detected
 * @param status the initial status, such as {@link InstanceStatus#WARMING}
 */
public record RegistrationRequest(
        String service,
        Optional<String> id,
        Optional<String> host,
        Map<String, Integer> ports,
        InstanceAttributes attributes,
        int weight,
        InstanceStatus status,
        RegistrationOptions options) {
    /** The name of a port whose protocol isn't given. */
    public static final String MAIN_PORT = "main";

    private static final int RANDOM_DIGITS = 8;

    /** Creates a request with the default options. */
    public static RegistrationRequest of(String service) {
        return new RegistrationRequest(
                service,
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                InstanceAttributes.EMPTY,
                ServiceInstance.DEFAULT_WEIGHT,
                InstanceStatus.UP,
                RegistrationOptions.defaults());
    }

    public RegistrationRequest withId(String name) {
        return new RegistrationRequest(service, Optional.of(name), host, ports, attributes, weight, status, options);
    }

    public RegistrationRequest withHost(String name) {
        return new RegistrationRequest(service, id, Optional.of(name), ports, attributes, weight, status, options);
    }

    /**
     * Sets the address for callers in other sites, such as the address of a gateway. The address is stored in the
     * attributes, so call {@link #withAttributes} before this method.
     *
     * @param address {@code HOST}, or {@code HOST:PORT} for another main port
     */
    public RegistrationRequest withWanAddress(String address) {
        return withAttributes(attributes.with(InstanceAttributes.WAN_ADDRESS, address));
    }

    /** Adds a port. The first one is the main port. */
    public RegistrationRequest withPort(String name, int number) {
        Map<String, Integer> more = new LinkedHashMap<>(ports);
        more.put(name, number);
        return new RegistrationRequest(service, id, host, more, attributes, weight, status, options);
    }

    public RegistrationRequest withAttributes(InstanceAttributes other) {
        return new RegistrationRequest(service, id, host, ports, other, weight, status, options);
    }

    public RegistrationRequest withWeight(int number) {
        return new RegistrationRequest(service, id, host, ports, attributes, number, status, options);
    }

    public RegistrationRequest withStatus(InstanceStatus initial) {
        return new RegistrationRequest(service, id, host, ports, attributes, weight, initial, options);
    }

    public RegistrationRequest withOptions(RegistrationOptions other) {
        return new RegistrationRequest(service, id, host, ports, attributes, weight, status, other);
    }

    /** Sets how long the instance stays registered after a crash, in whole seconds. */
    public RegistrationRequest withTtl(Duration duration) {
        return withOptions(new RegistrationOptions(
                duration,
                options.drainTimeout(),
                options.drainDelay(),
                options.idConflictPolicy(),
                options.missingPortPolicy(),
                options.checks(),
                options.lifetime()));
    }

    /** Sets the maximum time that closing the registration waits for all consumers to notice. */
    public RegistrationRequest withDrainTimeout(Duration duration) {
        return withDrain(duration, options.drainDelay());
    }

    /**
     * Sets how long closing the registration waits if the service is exported to other sites, or if none of its
     * consumers acknowledges drains. The drain timeout also limits this wait.
     */
    public RegistrationRequest withDrainDelay(Duration duration) {
        return withDrain(options.drainTimeout(), duration);
    }

    private RegistrationRequest withDrain(Duration timeout, Duration delay) {
        return withOptions(new RegistrationOptions(
                options.ttl(),
                timeout,
                delay,
                options.idConflictPolicy(),
                options.missingPortPolicy(),
                options.checks(),
                options.lifetime()));
    }

    /** Takes over the id if another process has registered it. */
    public RegistrationRequest withTakeOver() {
        return withOptions(new RegistrationOptions(
                options.ttl(),
                options.drainTimeout(),
                options.drainDelay(),
                IdConflictPolicy.TAKE_OVER,
                options.missingPortPolicy(),
                options.checks(),
                options.lifetime()));
    }

    /** Registers without a port, for applications that receive no calls but should be visible in the registry. */
    public RegistrationRequest withoutPort() {
        return withoutPorts(MissingPortPolicy.NO_PORT);
    }

    RegistrationRequest withoutPorts(MissingPortPolicy policy) {
        RegistrationOptions portless = new RegistrationOptions(
                options.ttl(),
                options.drainTimeout(),
                options.drainDelay(),
                options.idConflictPolicy(),
                policy,
                options.checks(),
                options.lifetime());
        return new RegistrationRequest(service, id, host, Map.of(), attributes, weight, status, portless);
    }

    /** Sets the health checks. The instance gets calls only while they pass. */
    public RegistrationRequest withChecks(HealthCheck... checks) {
        return withOptions(new RegistrationOptions(
                options.ttl(),
                options.drainTimeout(),
                options.drainDelay(),
                options.idConflictPolicy(),
                options.missingPortPolicy(),
                List.of(checks),
                options.lifetime()));
    }

    /** Sets what the end of this process means for the instance. */
    public RegistrationRequest withLifetime(Lifetime lifetime) {
        return withOptions(new RegistrationOptions(
                options.ttl(),
                options.drainTimeout(),
                options.drainDelay(),
                options.idConflictPolicy(),
                options.missingPortPolicy(),
                options.checks(),
                lifetime));
    }

    boolean takesOver() {
        return options.idConflictPolicy() == IdConflictPolicy.TAKE_OVER || (id.isEmpty() && !ports.isEmpty());
    }

    boolean isPortWanted() {
        return ports.isEmpty() && options.missingPortPolicy() == MissingPortPolicy.DETECT_PORT;
    }

    /** Returns the instance as consumers will see it. */
    ServiceInstance instance(String advertisedHost, Instant registeredAt) {
        String name = id.orElseGet(() -> defaultId(advertisedHost));
        return new ServiceInstance(service, name, advertisedHost, ports, attributes, weight, status, registeredAt);
    }

    /**
     * Makes an id. Without a port it is random, since a machine, and even a process, may have several such instances.
     */
    private String defaultId(String advertisedHost) {
        return ports.values().stream()
                .findFirst()
                .map(port -> advertisedHost + ":" + port)
                .orElseGet(() ->
                        advertisedHost + "-" + UUID.randomUUID().toString().substring(0, RANDOM_DIGITS));
    }
}
