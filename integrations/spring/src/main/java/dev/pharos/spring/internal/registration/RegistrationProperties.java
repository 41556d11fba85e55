package dev.pharos.spring.internal.registration;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties that control the registration of the application.
 *
 * @param register Whether to register this application.
 * @param serviceName Name of the service. Defaults to spring.application.name.
 * @param instanceId Id of this instance, which must be unique within the service. Defaults to HOST:PORT.
 * @param ttl How long the instance stays registered after it has fallen silent, in whole seconds.
 * @param failFast Whether startup fails if the registry does not confirm the registration in time.
 * @param drainTimeout Maximum time that shutdown waits for all consumers to see that this instance is stopping.
 * @param gracePeriod How long the web server keeps accepting requests after draining, for requests still in transit.
 */
@ConfigurationProperties("pharos.discovery")
public record RegistrationProperties(
        @DefaultValue("true") boolean register,
        @Nullable String serviceName,
        @Nullable String instanceId,
        @DefaultValue("10s") Duration ttl,
        @DefaultValue("false") boolean failFast,
        @DefaultValue("5s") Duration drainTimeout,
        @DefaultValue("1s") Duration gracePeriod) {

    /**
     * The address at which consumers reach the application.
     *
     * @param hostname Host name to register. Defaults to the IP address from which the registry is reached.
     * @param ipAddress IP address to register.
     * @param preferIpAddress Whether to register the IP address instead of the host name.
     * @param port Port to register. Defaults to the port of the web server.
     * @param managementPort Actuator port to register. Defaults to the port of the management server.
     * @param scheme Scheme to register, either http or https. Defaults to https if the web server uses TLS.
     * @param ports Additional ports to register, by name, such as grpc.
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
     * The attributes that the instance publishes to consumers.
     *
     * @param instanceZone Zone of this instance. Calls from this instance prefer instances in the same zone.
     * @param version Version of the application.
     * @param weight Share of the calls that this instance receives, relative to the other instances.
     * @param tags Tags, by which consumers and DNS queries can select instances.
     * @param metadata Additional key-value pairs to publish with the instance.
     */
    @ConfigurationProperties("pharos.discovery")
    public record Attributes(
            @Nullable String instanceZone,
            @Nullable String version,
            @DefaultValue("100") int weight,
            @DefaultValue Set<String> tags,
            @DefaultValue Map<String, String> metadata) {}

    /**
     * The application's check of its own health. While the check fails, the instance receives no calls.
     *
     * @param healthCheckPath Path to check on the management port or the main port, such as /actuator/health.
     * @param healthCheckUrl Complete URL to check, instead of the path.
     * @param healthCheckInterval Interval between health checks.
     * @param healthCheckTimeout Time after which a health check counts as failed.
     */
    @ConfigurationProperties("pharos.discovery")
    public record Check(
            @Nullable String healthCheckPath,
            @Nullable String healthCheckUrl,
            @DefaultValue("2s") Duration healthCheckInterval,
            @DefaultValue("1s") Duration healthCheckTimeout) {}
}
