package dev.pharos.server.observation.metrics;

import dev.pharos.server.config.ServerOptions.HttpOptions.MetricsDetail;
import dev.pharos.wire.internal.platform.ProcFileSystem;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;

/**
 * All metrics of one server, in one group per subject. Thread-safe.
 *
 * <p>Groups expose their instruments as final fields, because an accessor for each would double the code. Counters and
 * histograms are updated where the event happens; gauges are set, or read from a source that the server provides at
 * startup. The {@link PlaceholderMetrics} stay 0.
 */
public final class ServerMetrics {
    private final MetricRegistry registry = new MetricRegistry();
    private final ServerInfoMetrics serverInfo = registry.include(new ServerInfoMetrics());
    private final RaftMetrics raft = registry.include(new RaftMetrics());
    private final RequestMetrics requests = registry.include(new RequestMetrics());
    private final MvccMetrics mvcc = registry.include(new MvccMetrics());
    private final DiskMetrics disk = registry.include(new DiskMetrics());
    private final LeaseMetrics leases = registry.include(new LeaseMetrics());
    private final WatchMetrics watches = registry.include(new WatchMetrics());
    private final NetworkMetrics network = registry.include(new NetworkMetrics());
    private final ConnectionMetrics connections = registry.include(new ConnectionMetrics());
    private final SecurityMetrics security = registry.include(new SecurityMetrics());
    private final HealthMetrics health = registry.include(new HealthMetrics());
    private final V2Metrics v2 = registry.include(new V2Metrics());
    private final RegistryMetrics registries = registry.include(new RegistryMetrics());
    private final GrpcMetrics grpc;
    private volatile Runnable beforeScrape = () -> {};
    private final Gauge scrapesInFlight;
    private final Counter scrapesSucceeded;
    private final Counter scrapesFailed;

    public ServerMetrics(MetricsDetail detail) {
        grpc = new GrpcMetrics(registry, detail);
        // Go's HTTP handler counts scrapes like this.
        scrapesInFlight =
                registry.gauge("promhttp_metric_handler_requests_in_flight", "Scrapes that are being served.");
        LabelledMetric<Counter> scrapes =
                registry.counters("promhttp_metric_handler_requests_total", "Scrapes by status.", "code");
        scrapesSucceeded = scrapes.with("200");
        scrapesFailed = scrapes.with("500");
        scrapes.with("503");
        registry.include(new ProcessMetrics(ProcFileSystem.self()));
        registry.include(new RuntimeMetrics());
        registry.include(new PlaceholderMetrics());
    }

    public ServerInfoMetrics serverInfo() {
        return serverInfo;
    }

    public RaftMetrics raft() {
        return raft;
    }

    public RequestMetrics requests() {
        return requests;
    }

    public MvccMetrics mvcc() {
        return mvcc;
    }

    public DiskMetrics disk() {
        return disk;
    }

    public LeaseMetrics leases() {
        return leases;
    }

    public WatchMetrics watches() {
        return watches;
    }

    public NetworkMetrics network() {
        return network;
    }

    public SecurityMetrics security() {
        return security;
    }

    public ConnectionMetrics connections() {
        return connections;
    }

    public RegistryMetrics registry() {
        return registries;
    }

    /** Sets the task that updates the metrics that are computed for each scrape. It may block. */
    public void beforeScrape(Runnable update) {
        beforeScrape = update;
    }

    /** Returns all metrics in the Prometheus text format. */
    public String text() {
        try {
            beforeScrape.run();
        } catch (RuntimeException failure) {
            // The store may have been compacted or replaced. The other metrics matter more.
            System.getLogger(ServerMetrics.class.getName()).log(Level.DEBUG, "cannot update some metrics", failure);
        }
        return registry.text();
    }

    public V2Metrics v2() {
        return v2;
    }

    public HealthMetrics health() {
        return health;
    }

    /** The factory of stream tracers to add to the gRPC server. */
    public GrpcMetrics grpc() {
        return grpc;
    }

    /**
     * Writes all metrics in the Prometheus text format. The stream is flushed and stays open. The size is limited to
     * some hundred kilobytes, because the number of series per metric is limited.
     */
    public void write(OutputStream out) {
        scrapesInFlight.add(1);
        try {
            out.write(text().getBytes(StandardCharsets.UTF_8));
            out.flush();
            scrapesSucceeded.increment();
        } catch (IOException e) {
            scrapesFailed.increment();
            throw new UncheckedIOException("cannot write the metrics", e);
        } finally {
            scrapesInFlight.add(-1);
        }
    }
}
