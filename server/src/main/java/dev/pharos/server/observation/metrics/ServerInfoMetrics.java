package dev.pharos.server.observation.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.runtime.budget.HeapBudget;
import dev.pharos.runtime.process.BuildInfo;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Metrics of the server's identity, version, feature gates and alarms. */
public final class ServerInfoMetrics extends MetricRegistry {
    public final Gauge quotaBackendBytes =
            gauge("etcd_server_quota_backend_bytes", "Size limit of the store in bytes.");
    public final Gauge keyMemory = gauge("pharos_key_memory_bytes", "Heap used by the key index and the leases.");
    public final Gauge keyMemoryLimit = gauge("pharos_key_memory_limit_bytes", "Heap limit for keys and leases.");
    public final Gauge historySeconds = gauge("pharos_history_seconds", "How far back the history reaches at least.");
    public final Counter delayedWrites =
            counter("pharos_delayed_writes_total", "Writes that were delayed to keep the minimum history.");
    public final Gauge authRevision = gauge("etcd_debugging_auth_revision", "Revision of the authentication store.");
    private final LabelledMetric<Gauge> memory =
            gauges("pharos_memory_bytes", "Memory used by a part of the memory plan.", "part");
    private final LabelledMetric<Gauge> memoryLimits =
            gauges("pharos_memory_limit_bytes", "Limit of a part of the memory plan.", "part");
    private final LabelledMetric<Gauge> versions =
            gauges("etcd_server_version", "1 for the version of this server.", "server_version");
    private final LabelledMetric<Gauge> ids =
            gauges("etcd_server_id", "1 for the ID of this member, in hexadecimal.", "server_id");
    private final LabelledMetric<Gauge> clusterVersions =
            gauges("etcd_cluster_version", "1 for the cluster version, which all members support.", "cluster_version");
    private final LabelledMetric<Gauge> features =
            gauges("etcd_server_feature_enabled", "1 for each enabled feature gate.", "name", "stage");
    private final LabelledMetric<Gauge> alarms =
            gauges("etcd_debugging_server_alarms", "1 for each raised alarm.", "server_id", "alarm_type");

    @GuardedBy("this")
    private @Nullable String clusterVersion;

    @GuardedBy("this")
    private final Set<Alarm> raised = new HashSet<>();

    ServerInfoMetrics() {
        gauges("pharos_build_info", "1 for the release of Pharos.", "version", "commit")
                .with(BuildInfo.current().version(), BuildInfo.current().commit())
                .set(1);
        gauges("etcd_server_go_version", "1 for the version of the runtime.", "server_go_version")
                .with("java" + System.getProperty("java.version", ""))
                .set(1);
    }

    /** Exports a part of the member's memory plan. */
    public void memoryPart(HeapBudget.Part part) {
        memory.with(part.name()).setSource(part.usedBytes());
        memoryLimits.with(part.name()).set(part.limitBytes());
    }

    /** Sets the server version, {@code X.Y.Z}. Called once. */
    public void version(String version) {
        versions.with(version).set(1);
    }

    /** Sets the member ID. Called once, when it is known. */
    public void memberId(long id) {
        ids.with(Long.toHexString(id)).set(1);
    }

    /** Sets the cluster version, {@code X.Y}. */
    public synchronized void clusterVersion(String version) {
        if (clusterVersion != null) {
            clusterVersions.with(clusterVersion).set(0);
        }
        clusterVersion = version;
        clusterVersions.with(version).set(1);
    }

    /** Returns the series of a feature gate. The stage is {@code ALPHA}, {@code BETA} or empty. */
    public Gauge feature(String name, String stage) {
        return features.with(name, stage);
    }

    /** An alarm of a member; the kind is {@code NOSPACE} or {@code CORRUPT}. */
    public record Alarm(long member, String kind) {}

    public synchronized void alarmRaised(Alarm alarm) {
        raised.add(alarm);
        series(alarm).set(1);
    }

    public synchronized void alarmCleared(Alarm alarm) {
        raised.remove(alarm);
        series(alarm).set(0);
    }

    /** Replaces the set of raised alarms. */
    public synchronized void setAlarms(Set<Alarm> current) {
        Set.copyOf(raised).stream().filter(alarm -> !current.contains(alarm)).forEach(this::alarmCleared);
        current.forEach(this::alarmRaised);
    }

    private Gauge series(Alarm alarm) {
        return alarms.with(Long.toHexString(alarm.member()), alarm.kind());
    }
}
