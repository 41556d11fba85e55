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
        add("well", "1 if everything in the registry is in effect.", report -> report.isHealthy() ? 1 : 0);
        add(
                "registry_age_seconds",
                "Greatest possible age of the registry's data.",
                report -> report.registryAge().toMillis() / 1e3);
        add(
                "held_settings",
                "Services whose changes are not accepted.",
                report -> report.state().heldSettings().size());
        add(
                "conflicts",
                "Services that don't get everything.",
                report -> report.state().conflicts().size());
        add("pinned", "1 after a rollback.", report -> report.state().pinned().isPresent() ? 1 : 0);
        addOfLast("generation", "Number of the newest configuration.", last -> (double) last.generation());
        addOfLast("revision", "Revision of the registry that it shows.", last -> (double) last.revision());
        addOfLast("generation_time_seconds", "When it was applied.", last ->
                (double) last.at().getEpochSecond());
        addOfLast("change_seconds", "How long that took.", last -> last.took().toNanos() / 1e9);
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
                    "the status cannot be served at %s (%s); choose another address with --status"
                            .formatted(address, taken.getMessage()),
                    taken);
        }
    }

    private Reply page(String path) {
        return switch (path) {
            case "/status" -> Reply.json(200, reports.get().json());
            case "/metrics" -> Reply.metrics(metrics.text());
            default -> Reply.text(404, "the pages here are /status and /metrics");
        };
    }
}
