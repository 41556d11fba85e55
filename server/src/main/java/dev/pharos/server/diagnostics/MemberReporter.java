package dev.pharos.server.diagnostics;

import static java.util.Objects.requireNonNull;

import com.google.gson.Gson;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.operations.AutoMaintenance;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.QuotaEnforcer;
import dev.pharos.raft.core.RaftStatus;
import dev.pharos.runtime.budget.HeapBudget;
import dev.pharos.runtime.process.BuildInfo;
import dev.pharos.server.config.MemberUrls;
import dev.pharos.server.config.SecurityOptions;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerOptions.StorageOptions;
import dev.pharos.server.diagnostics.MemberReport.Certificate;
import dev.pharos.server.diagnostics.MemberReport.Health;
import dev.pharos.server.diagnostics.MemberReport.Settings;
import dev.pharos.server.diagnostics.MemberReport.Storage;
import dev.pharos.server.diagnostics.MemberReport.TrafficSample;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.network.tls.MemberTls;
import dev.pharos.server.observation.metrics.GrpcMetrics.RequestLatencies;
import dev.pharos.server.observation.metrics.ServerMetrics;
import java.io.File;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the {@link MemberReport} of this member, and serves it to the other members. Thread-safe. */
public final class MemberReporter implements RequestHandler {
    private static final long TRAFFIC_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int TRAFFIC_SAMPLES = 60;

    private final MemberContext member;
    private final DataDir dataDir;
    private final long quotaBytes;
    private final MemberTls tls;
    private final RequestLatencies latencies;
    private final Settings settings;
    private final HealthSampler health;

    /** Owned by the monitor's thread, like the field below. */
    private final Deque<TrafficSample> traffic = new ArrayDeque<>();

    private long periodStartNanos = System.nanoTime();
    private volatile MemberReport lastSample;
    private volatile long historySeconds;
    private volatile MemberReport.@Nullable ShortHistory shortHistory;

    public MemberReporter(
            MemberContext member,
            ServerOptions options,
            QuotaEnforcer quota,
            MemberTls tls,
            ServerMetrics metrics,
            HeapBudget heap) {
        DataDir dir = DataDir.at(options.member().dataDir(), options.member().walDir());
        this.member = member;
        this.dataDir = dir;
        this.quotaBytes = quota.quotaBytes();
        this.tls = tls;
        this.latencies = metrics.grpc().latencies();
        this.settings = settingsOf(options, tls, heap.capacityBytes());
        this.health = new HealthSampler(member, metrics, quota, dir.lastBackup());
        this.lastSample = measure(false);
        metrics.disk().freeBytes.setSource(() -> lastSample.storage().diskFree());
        metrics.disk().sizeBytes.setSource(() -> lastSample.storage().diskTotal());
        metrics.serverInfo().historySeconds.setSource(() -> historySeconds);
    }

    private static Settings settingsOf(ServerOptions options, MemberTls tls, long heapBytes) {
        MemberUrls urls = options.member().urls();
        List<ServerUrl> remote = Stream.concat(urls.listenClient().stream(), urls.listenClientHttp().stream())
                .filter(url -> !url.isUnix() && !url.host().matches("localhost|127\\..*|\\[?::1]?"))
                .toList();
        List<String> plaintext = remote.stream()
                .map(ServerUrl::toString)
                .filter(url -> url.startsWith("http:"))
                .toList();
        SecurityOptions.TlsFiles clients = options.security().client();
        boolean needsCertificate =
                clients.callers().mustHaveCertificate() || clients.caFile().isPresent();
        List<String> unsafeFlags = new ArrayList<>();
        if (options.member().forceNewCluster()) {
            unsafeFlags.add("--force-new-cluster");
        }
        if (!options.bootstrap().strictReconfigCheck()) {
            unsafeFlags.add("--strict-reconfig-check=false");
        }
        if (options.storage().durability() == StorageOptions.Durability.UNSAFE) {
            unsafeFlags.add("--unsafe-no-fsync");
        }
        return new Settings(
                tls.hasOpenPeerPort(),
                needsCertificate
                        ? plaintext
                        : remote.stream().map(ServerUrl::toString).toList(),
                plaintext,
                unsafeFlags,
                Stream.of(urls, options.raft(), options.storage(), options.service(), Runtime.version())
                        .map(Object::toString)
                        .toList(),
                ProductionRules.unmetBy(options),
                heapBytes);
    }

    /** Call it when the member has applied its log. */
    void start(boolean hasOldData) {
        health.reset();
        lastSample = measure(hasOldData);
    }

    void setHistory(Duration age, Optional<String> shortenedBy) {
        historySeconds = age.toSeconds();
        shortHistory = shortenedBy
                .filter(writer -> age.compareTo(AutoMaintenance.PREFERRED_RETENTION) < 0)
                .map(writer -> new MemberReport.ShortHistory(age.toSeconds(), writer))
                .orElse(null);
    }

    /** Measures what may block, so that {@link #report} doesn't have to. Called once a second. */
    void sample(boolean hasOldData) {
        long elapsedNanos = System.nanoTime() - periodStartNanos;
        if (elapsedNanos >= TRAFFIC_PERIOD_NANOS) {
            periodStartNanos += elapsedNanos;
            RequestLatencies.Period period = latencies.endPeriod();
            traffic.add(new TrafficSample(
                    System.currentTimeMillis(),
                    Math.round(period.requests() * 1e10 / elapsedNanos) / 10.0,
                    period.medianNanos() / 1000,
                    period.p99Nanos() / 1000));
            if (traffic.size() > TRAFFIC_SAMPLES) {
                traffic.remove();
            }
            lastSample = measure(hasOldData);
        }
    }

    private MemberReport measure(boolean hasOldData) {
        MvccStore store = member.store();
        File disk = dataDir.fullestDisk();
        Storage storage = new Storage(
                store.fileBytes(), store.usedBytes(), quotaBytes, disk.getUsableSpace(), disk.getTotalSpace());
        List<Certificate> certificates = new ArrayList<>();
        tls.firstToExpire()
                .forEach((use, certificate) -> certificates.add(new Certificate(
                        use,
                        certificate.getSubjectX500Principal().getName(),
                        certificate.getNotAfter().toInstant().toEpochMilli())));
        return report(storage, certificates, List.copyOf(traffic), health.sample(hasOldData));
    }

    MemberReport report() {
        MemberReport sample = lastSample;
        return report(sample.storage(), sample.certificates(), sample.traffic(), sample.health());
    }

    private MemberReport report(
            Storage storage, List<Certificate> certificates, List<TrafficSample> samples, Health sampled) {
        RaftStatus raft = member.status();
        return new MemberReport(
                "Pharos " + BuildInfo.current(),
                System.currentTimeMillis(),
                raft.committed(),
                raft.applied(),
                storage,
                certificates,
                samples,
                sampled,
                settings,
                shortHistory);
    }

    @Override
    public ExchangeListener handle(HttpServerExchange exchange) {
        return exchange.respondAndIgnoreBody(
                exchange.head().isGet()
                        ? CompleteHttpResponse.json(200, ReportJson.GSON.toJson(report()))
                        : CompleteHttpResponse.methodNotAllowed("GET"));
    }

    /** @throws RuntimeException if the text isn't a report */
    static MemberReport parse(String json) {
        return requireNonNull(ReportJson.GSON.fromJson(json, MemberReport.class));
    }

    /** Loaded with the first report, so that it does not slow down startup. */
    private static final class ReportJson {
        static final Gson GSON = new Gson();
    }
}
