package dev.pharos.haproxy.status;

import dev.pharos.haproxy.sync.SyncStatus.LastChange;
import dev.pharos.runtime.http.HttpService;
import dev.pharos.runtime.http.HttpService.Reply;
import dev.pharos.runtime.process.ToolMetrics;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** {@code /status} has a report in JSON, {@code /metrics} has metrics for Prometheus. */
public final class StatusPages {
    private final Supplier<StatusReport> reports;
    private final ToolMetrics metrics;

    /** @param reports supplies the current report; it is called on the server's thread */
    public StatusPages(Supplier<StatusReport> reports, ToolMetrics metrics) {
        this.reports = reports;
        this.metrics = metrics;
        add("healthy", "1 if the whole state of the registry is in effect.", report -> report.isHealthy() ? 1 : 0);
        add(
                "registry_age_seconds",
                "Upper bound on the age of the data from the registry.",
                report -> report.registryAge().toMillis() / 1e3);
        add(
                "held_settings",
                "Services whose latest changes are rejected.",
                report -> report.state().heldSettings().size());
        add(
                "conflicts",
                "Services that are denied a port, a host, a setting or an instance.",
                report -> report.state().conflicts().size());
        add(
                "pinned",
                "1 from a rollback until resume.",
                report -> report.state().pinned().isPresent() ? 1 : 0);
        addOfLast("generation", "Number of the latest generation.", last -> (double) last.generation());
        addOfLast("revision", "Registry revision of the latest generation.", last -> (double) last.revision());
        addOfLast("generation_time_seconds", "Unix time at which the latest generation was applied.", last ->
                (double) last.at().getEpochSecond());
        addOfLast(
                "change_seconds",
                "Duration of the latest change.",
                last -> last.took().toNanos() / 1e9);
    }

    private void add(String name, String help, ToDoubleFunction<StatusReport> value) {
        metrics.add(name, help, () -> value.applyAsDouble(reports.get()));
    }

    private void addOfLast(String name, String help, Function<LastChange, Double> value) {
        add(name, help, report -> report.state().last().map(value).orElse(Double.NaN));
    }

    /** Serves the pages until the result is closed. */
    public HttpService serve(InetSocketAddress address) throws IOException {
        try {
            return new HttpService(
                    address, connection -> {}, request -> CompletableFuture.completedFuture(page(request.path())));
        } catch (IOException taken) {
            throw new IOException(
                    "cannot serve the status at %s (%s); choose another address with --status"
                            .formatted(address, taken.getMessage()),
                    taken);
        }
    }

    private Reply page(String path) {
        return switch (path) {
            case "/status" -> Reply.json(200, reports.get().json());
            case "/metrics" -> Reply.metrics(metrics.text());
            default -> Reply.text(404, "not found; this address serves /status and /metrics");
        };
    }
}
