package dev.pharos.server.observation.metrics;

import dev.pharos.runtime.budget.HeapBudget;
import dev.pharos.runtime.process.BuildInfo;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Metrics of the server's identity, version, feature gates and alarms. */
public final class ServerInfoMetrics {
    /** Size limit of the store in bytes. */
    public final Gauge quotaBackendBytes;

    /** The heap that keys and leases use, and may use. */
    public final Gauge keyMemory;

    public final Gauge keyMemoryLimit;
    public final Gauge authRevision;

    private final LabelledMetric<Gauge> memory;
    private final LabelledMetric<Gauge> memoryLimits;
    private final LabelledMetric<Gauge> versions;
    private final LabelledMetric<Gauge> ids;
    private final LabelledMetric<Gauge> clusterVersions;
    private final LabelledMetric<Gauge> features;
    private final LabelledMetric<Gauge> alarms;

    /** Guarded by this, like the next field. */
    private @Nullable String clusterVersion;

    private final Set<Alarm> raised = new HashSet<>();

    ServerInfoMetrics(MetricRegistry registry) {
        quotaBackendBytes = registry.gauge("etcd_server_quota_backend_bytes", "Size limit of the store in bytes.");
        keyMemory = registry.gauge("pharos_key_memory_bytes", "Heap that the key index and the leases use.");
        keyMemoryLimit = registry.gauge("pharos_key_memory_limit_bytes", "Heap that they may use.");
        memory = registry.gauges("pharos_memory_bytes", "Heap that a part of the memory plan uses.", "part");
        memoryLimits = registry.gauges("pharos_memory_limit_bytes", "Heap that the part may use.", "part");
        authRevision = registry.gauge("etcd_debugging_auth_revision", "Revision of the authentication store.");
        versions = registry.gauges("etcd_server_version", "1 for the version of this server.", "server_version");
        ids = registry.gauges("etcd_server_id", "1 for the ID of this member, in hexadecimal.", "server_id");
        clusterVersions = registry.gauges(
                "etcd_cluster_version", "1 for the cluster version, which all members support.", "cluster_version");
        features = registry.gauges("etcd_server_feature_enabled", "1 for each enabled feature gate.", "name", "stage");
        alarms = registry.gauges("etcd_debugging_server_alarms", "1 for each raised alarm.", "server_id", "alarm_type");
        registry.gauges("pharos_build_info", "1 for the release of Pharos.", "version", "commit")
                .with(BuildInfo.current().version(), BuildInfo.current().commit())
                .set(1);
        registry.gauges("etcd_server_go_version", "1 for the version of the runtime.", "server_go_version")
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

    /** Records an enabled feature gate. The stage is {@code ALPHA}, {@code BETA} or empty. */
    public void featureOn(String name, String stage) {
        features.with(name, stage).set(1);
    }

    /** Records a disabled feature gate. */
    public void featureOff(String name, String stage) {
        features.with(name, stage).set(0);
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
