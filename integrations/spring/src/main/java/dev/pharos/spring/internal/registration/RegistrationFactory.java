package dev.pharos.spring.internal.registration;

import com.google.common.net.InetAddresses;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.health.HealthCheck;
import dev.pharos.discovery.registration.RegistrationOptions.Lifetime;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.InstanceAttributes;
import java.net.InetAddress;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Describes the application as an instance, from its properties and its running web servers. */
public record RegistrationFactory(
        Environment environment,
        RegistrationProperties registration,
        RegistrationProperties.Address address,
        RegistrationProperties.Attributes attributes,
        RegistrationProperties.Check check) {
    /** Chooses the host now, and the ports when they are needed. */
    public PharosRegistration toRegistration(DiscoveryClient discovery, InetUtils network) {
        Optional<String> configured = configuredHost(network);
        String host = configured.orElseGet(() -> discovery.advertisedAddress().host());
        // Loopback is also the result of a detection while the network is down.
        boolean isProvisional =
                configured.isEmpty() && InetAddresses.forString(host).isLoopbackAddress();
        return new PharosRegistration(() -> request(host), isProvisional);
    }

    private Optional<String> configuredHost(InetUtils network) {
        if (StringUtils.hasText(address.hostname()) && !Boolean.TRUE.equals(address.preferIpAddress())) {
            return Optional.of(address.hostname());
        }
        if (StringUtils.hasText(address.ipAddress())) {
            return Optional.of(address.ipAddress());
        }
        if (Boolean.FALSE.equals(address.preferIpAddress())) {
            return Optional.of(network.findFirstNonLoopbackHostInfo().getHostname());
        }
        InetAddress listening = Binder.get(environment)
                .bind("server.address", InetAddress.class)
                .orElse(null);
        if (listening != null && !listening.isAnyLocalAddress()) {
            return Optional.of(listening.getHostAddress());
        }
        return hasProperties("spring.cloud.inetutils")
                ? Optional.of(network.findFirstNonLoopbackHostInfo().getIpAddress())
                : Optional.empty();
    }

    private RegistrationRequest request(String host) {
        String service = StringUtils.hasText(registration.serviceName())
                ? registration.serviceName()
                : environment.getProperty("spring.application.name", "application");
        RegistrationRequest request = RegistrationRequest.of(service)
                .withLifetime(Lifetime.MANAGED)
                .withHost(host)
                .withWeight(attributes.weight())
                .withAttributes(new InstanceAttributes(
                        Objects.requireNonNullElse(attributes.instanceZone(), ""),
                        Objects.requireNonNullElse(attributes.version(), ""),
                        attributes.tags(),
                        attributes.metadata()))
                .withTtl(registration.ttl())
                .withDrainTimeout(registration.drainTimeout())
                .withDrainDelay(registration.drainTimeout());
        if (StringUtils.hasText(registration.instanceId())) {
            request = request.withId(registration.instanceId());
        }
        int port = port(address.port(), "local.server.port");
        if (port > 0) {
            request = withWebServer(request, host, port);
        }
        for (Map.Entry<String, Integer> other : address.ports().entrySet()) {
            request = request.withPort(other.getKey(), other.getValue());
        }
        return request;
    }

    private RegistrationRequest withWebServer(RegistrationRequest request, String host, int port) {
        boolean isSecure = address.scheme() == null
                ? usesTls("server.ssl").orElse(false)
                : "https".equalsIgnoreCase(address.scheme());
        RegistrationRequest result = request.withPort(isSecure ? "https" : "http", port);
        URI management = PharosRegistration.uri(isSecure, host, port);
        int managementPort = port(address.managementPort(), "local.management.port");
        if (managementPort > 0 && managementPort != port(null, "local.server.port")) {
            result = result.withPort("management", managementPort);
            management =
                    PharosRegistration.uri(usesTls("management.server.ssl").orElse(isSecure), host, managementPort);
        }
        if (StringUtils.hasText(check.healthCheckUrl())) {
            return result.withChecks(healthCheck(check.healthCheckUrl()));
        }
        return StringUtils.hasText(check.healthCheckPath())
                ? result.withChecks(healthCheck(
                        management.resolve("/").resolve(check.healthCheckPath()).toString()))
                : result;
    }

    private int port(@Nullable Integer configured, String runningPort) {
        return configured != null ? configured : environment.getProperty(runningPort, Integer.class, 0);
    }

    /** Empty if no property has this prefix. As in Spring Boot, any property enables TLS unless it is disabled. */
    private Optional<Boolean> usesTls(String prefix) {
        return hasProperties(prefix)
                ? Optional.of(environment.getProperty(prefix + ".enabled", Boolean.class, true))
                : Optional.empty();
    }

    private boolean hasProperties(String prefix) {
        return Binder.get(environment)
                .bind(prefix, Bindable.mapOf(String.class, Object.class))
                .isBound();
    }

    private HealthCheck healthCheck(String url) {
        return HealthCheck.http(url).withInterval(check.healthCheckInterval()).withTimeout(check.healthCheckTimeout());
    }
}
