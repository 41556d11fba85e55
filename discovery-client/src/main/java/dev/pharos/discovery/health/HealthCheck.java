package dev.pharos.discovery.health;

import dev.pharos.discovery.health.probe.CommandProbe;
import dev.pharos.discovery.health.probe.GrpcProbe;
import dev.pharos.discovery.health.probe.Health;
import dev.pharos.discovery.health.probe.HttpProbe;
import dev.pharos.discovery.health.probe.Probe;
import dev.pharos.discovery.health.probe.SelfReportProbe;
import dev.pharos.discovery.health.probe.TcpProbe;
import dev.pharos.discovery.health.probe.TlsProbe;
import java.time.Duration;

/**
 * A health check: a probe with its interval, timeout and thresholds. Immutable.
 *
 * <pre>{@code
 * HealthCheck.http("http://127.0.0.1:8080/health").withInterval(Duration.ofSeconds(5)).withFall(2)
 * HealthCheck.of("database", () -> { pool.ping(); return ProbeResult.passing(); }).withWorstHealth(Health.DEGRADED)
 * }</pre>
 *
 * @param name a human-readable name, which must be unique within a monitor
 * @param interval the time between the starts of two runs, randomised by up to 10%
 * @param timeout the time after which a run counts as failed
 * @param rise how many consecutive results must be better before the health improves
 * @param fall how many consecutive results must be worse before the health declines
 * @param worstHealth the worst health that the check can report
 */
public record HealthCheck(
        String name, Probe probe, Duration interval, Duration timeout, int rise, int fall, Health worstHealth) {
    private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(2);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(1);
    private static final int DEFAULT_RISE = 2;
    private static final int DEFAULT_FALL = 3;

    public HealthCheck {
        require(!name.isBlank(), "the name of a health check must not be blank");
        require(interval.toMillis() > 0, "the interval must be at least 1 ms: " + interval);
        require(timeout.toMillis() > 0, "the timeout must be at least 1 ms: " + timeout);
        require(rise > 0 && fall > 0, "rise and fall must be at least 1: " + rise + ", " + fall);
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    /**
     * Creates a check with an interval of two seconds and a timeout of one second. The health improves after two good
     * results, and declines after three bad results.
     */
    public static HealthCheck of(String name, Probe probe) {
        return new HealthCheck(
                name, probe, DEFAULT_INTERVAL, DEFAULT_TIMEOUT, DEFAULT_RISE, DEFAULT_FALL, Health.FAILING);
    }

    /**
     * Creates a check that requests a URL and passes on status codes from 200 to 299. {@link HttpProbe} has more
     * options.
     */
    public static HealthCheck http(String url) {
        // The name is logged and published, so it must not have a password.
        return of(url.replaceFirst("//[^/]*@", "//"), HttpProbe.get(url));
    }

    /** Creates a check that passes if a TCP port accepts connections. */
    public static HealthCheck tcp(String host, int port) {
        return of("tcp " + host + ":" + port, new TcpProbe(host, port));
    }

    /** Creates a check that passes if the TLS handshake succeeds and the certificate is valid for two more weeks. */
    public static HealthCheck tls(String host, int port) {
        return of("tls " + host + ":" + port, TlsProbe.of(host, port));
    }

    /** Creates a check that queries gRPC's health service without encryption. {@link GrpcProbe} has more options. */
    public static HealthCheck grpc(String target) {
        return of("grpc " + target, GrpcProbe.of(target));
    }

    /** Creates a check that runs a command, as described in {@link CommandProbe}. */
    public static HealthCheck command(String... command) {
        return of(String.join(" ", command), CommandProbe.of(command));
    }

    /** Creates a check for health that the application reports itself. A report takes effect immediately. */
    public static HealthCheck reported(String name, SelfReportProbe report) {
        return of(name, report).withInterval(Duration.ofSeconds(1)).withRise(1).withFall(1);
    }

    public HealthCheck withInterval(Duration duration) {
        return new HealthCheck(name, probe, duration, timeout, rise, fall, worstHealth);
    }

    public HealthCheck withTimeout(Duration duration) {
        return new HealthCheck(name, probe, interval, duration, rise, fall, worstHealth);
    }

    public HealthCheck withRise(int results) {
        return new HealthCheck(name, probe, interval, timeout, results, fall, worstHealth);
    }

    public HealthCheck withFall(int results) {
        return new HealthCheck(name, probe, interval, timeout, rise, results, worstHealth);
    }

    public HealthCheck withWorstHealth(Health limit) {
        return new HealthCheck(name, probe, interval, timeout, rise, fall, limit);
    }
}
