package dev.pharos.spring.internal.registration;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Whether and how long the application is registered.
 *
 * @param register Whether to register this application.
 * @param serviceName Name of the service. The value of spring.application.name by default.
 * @param instanceId Id of this instance, unique in the service. HOST:PORT by default.
 * @param ttl How long a dead instance stays registered. Whole seconds.
 * @param failFast Whether the start fails if the registry doesn't confirm the registration in time.
 * @param drainTimeout How long the shutdown waits at most until all consumers have seen that this instance stops.
 * @param gracePeriod How long the web server then still accepts calls that were already on their way.
 */
@ConfigurationProperties("pharos.discovery")
public record RegistrationProperties(
        @DefaultValue("true") boolean register,
        @Nullable String serviceName,
        @Nullable String instanceId,
        @DefaultValue("10s") Duration ttl,
        @DefaultValue("false") boolean failFast,
        @DefaultValue("10s") Duration drainTimeout,
        @DefaultValue("1s") Duration gracePeriod) {

    /**
     * Where others reach the application.
     *
     * @param hostname Host name to register. By default, the IP address from which the registry is reached.
     * @param ipAddress IP address to register.
     * @param preferIpAddress Whether to register the IP address instead of the host name.
     * @param port Port to register. That of the web server by default.
     * @param managementPort Port of the Actuator to register. That of the management server by default.
     * @param scheme Either http or https. By default, https if the web server uses TLS.
     * @param ports Further ports by name, such as grpc.
     */
    @ConfigurationProperties("pharos.discovery")
    public record Address(
            @Nullable String hostname,
            @Nullable String ipAddress,
            @Nullable Boolean preferIpAddress,
            @Nullable Integer port,
            @Nullable Integer managementPort,
            @Nullable String scheme,
            @DefaultValue Map<String, Integer> ports) {}

    /**
     * What others know about the instance.
     *
     * @param instanceZone Zone of this instance. Its own calls prefer instances in the same zone.
     * @param version Version of the application.
     * @param weight Share of the calls, relative to the other instances.
     * @param tags Tags, by which consumers and DNS queries can select instances.
     * @param metadata Further names and values.
     */
    @ConfigurationProperties("pharos.discovery")
    public record Attributes(
            @Nullable String instanceZone,
            @Nullable String version,
            @DefaultValue("100") int weight,
            @DefaultValue Set<String> tags,
            @DefaultValue Map<String, String> metadata) {}

    /**
     * The application's check of its own health. While it fails, the instance gets no calls.
     *
     * @param healthCheckPath Path to check at the management port or the main port, such as /actuator/health.
     * @param healthCheckUrl Complete URL to check, instead of the path.
     * @param healthCheckInterval Time between two checks.
     * @param healthCheckTimeout Time after which a check has failed.
     */
    @ConfigurationProperties("pharos.discovery")
    public record Check(
            @Nullable String healthCheckPath,
            @Nullable String healthCheckUrl,
            @DefaultValue("2s") Duration healthCheckInterval,
            @DefaultValue("1s") Duration healthCheckTimeout) {}
}
