package dev.pharos.server.observation.metrics;

import dev.pharos.server.config.ServerOptions.HttpOptions.MetricsDetail;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;

/** All metrics of one server, in one group per subject. Thread-safe. */
public final class ServerMetrics {

    private final MetricRegistry registry = new MetricRegistry();
    private final ServerInfoMetrics identity = new ServerInfoMetrics(registry);
    private final RaftMetrics raft = new RaftMetrics(registry);
    private final RequestMetrics requests = new RequestMetrics(registry);
    private final MvccMetrics mvcc = new MvccMetrics(registry);
    private final DiskMetrics disk = new DiskMetrics(registry);
    private final LeaseMetrics leases = new LeaseMetrics(registry);
    private final WatchMetrics watches = new WatchMetrics(registry);
    private final NetworkMetrics network = new NetworkMetrics(registry);
    private final ConnectionMetrics connections = new ConnectionMetrics(registry);
    private final SecurityMetrics security = new SecurityMetrics(registry);
    private final HealthMetrics health = new HealthMetrics(registry);
    private final V2Metrics v2 = new V2Metrics(registry);
    private final RegistryMetrics registries = new RegistryMetrics(registry);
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
        ProcessMetrics.register(registry);
        RuntimeMetrics.register(registry);
        PlaceholderMetrics.register(registry);
    }

    public ServerInfoMetrics serverInfo() {
        return identity;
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

    /** Sets what updates the metrics that are only counted for a scrape. It may block. */
    public void beforeScrape(Runnable update) {
        beforeScrape = update;
    }

    /** Returns all metrics in the Prometheus text format. */
    public String text() {
        try {
            beforeScrape.run();
        } catch (RuntimeException failure) {
            // The store may have been compacted or replaced. The other metrics matter more.
            System.getLogger(ServerMetrics.class.getName()).log(Level.DEBUG, "some metrics are old", failure);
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
        scrapesInFlight.increment();
        try {
            out.write(text().getBytes(StandardCharsets.UTF_8));
            out.flush();
            scrapesSucceeded.increment();
        } catch (IOException e) {
            scrapesFailed.increment();
            throw new UncheckedIOException("cannot write the metrics", e);
        } finally {
            scrapesInFlight.decrement();
        }
    }
}
