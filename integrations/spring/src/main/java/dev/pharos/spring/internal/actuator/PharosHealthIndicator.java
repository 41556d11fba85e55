package dev.pharos.spring.internal.actuator;

import dev.pharos.app.Pharos;
import dev.pharos.app.PharosHealth;
import dev.pharos.spring.internal.config.ImportedConfig;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

/**
 * Reports {@link Pharos#health}, including denied permissions. By default a failure is {@code UNKNOWN}, which doesn't
 * change the health of the application: otherwise, an outage of the registry would take all services down. Thread-safe.
 */
public final class PharosHealthIndicator implements HealthIndicator {
    private final Pharos pharos;
    private final Properties properties;
    private final Optional<ImportedConfig> config;

    /**
     * The options of the health indicator.
     *
     * @param enabled Whether to report the health of the connection to Pharos.
     * @param failureStatus Status to report while the cluster is unavailable. Use DOWN if the application cannot work
     *     without the cluster.
     * @param timeout How long the indicator waits for the cluster.
     */
    @ConfigurationProperties("management.health.pharos")
    public record Properties(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("UNKNOWN") String failureStatus,
            @DefaultValue("500ms") Duration timeout) {}

    public PharosHealthIndicator(Pharos pharos, Properties properties, Optional<ImportedConfig> config) {
        this.config = config;
        this.pharos = pharos;
        this.properties = properties;
    }

    @Override
    public Health health() {
        Health.Builder health = Health.up()
                .withDetail(
                        "endpoints",
                        pharos.client().endpoints().stream()
                                .map(String::valueOf)
                                .toList());
        PharosHealth status = pharos.health(properties.timeout());
        if (!status.isHealthy()) {
            health.status(new Status(properties.failureStatus().toUpperCase(Locale.ROOT)))
                    .withDetail("error", status.toString());
        }
        config.flatMap(ImportedConfig::problem).ifPresent(problem -> health.withDetail("config", problem));
        return health.build();
    }
}
