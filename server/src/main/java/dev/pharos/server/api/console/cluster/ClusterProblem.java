package dev.pharos.server.api.console.cluster;

import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.server.api.console.cluster.ClusterMonitor.MemberStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Something in the cluster that needs an operator. The browser has a text and the next step for each code.
 *
 * @param isCritical whether clients are affected already
 * @param details the values that the text names
 */
public record ClusterProblem(String code, boolean isCritical, Map<String, Object> details) {
    /** The number of entries from which a member counts as lagging; under load, the reports differ by fewer. */
    private static final long MAX_LAG = 10_000;

    private static final double MAX_QUOTA_SHARE = 0.8;
    private static final long MIN_DISK_FREE_BYTES = 1L << 30;
    private static final Duration CERTIFICATE_WARNING = Duration.ofDays(30);

    /** A member whose answer is older than this may have recovered since. */
    private static final long MAX_REPORT_AGE_MILLIS = 10_000;

    /** Returns the problems of a cluster, the critical ones first. */
    public static List<ClusterProblem> find(ClusterSnapshot cluster, Map<Long, MemberStatus> statuses) {
        List<ClusterProblem> problems = new ArrayList<>();
        if (cluster.leader() == 0) {
            problems.add(new ClusterProblem("no-leader", true, Map.of()));
        }
        for (Alarm.Kind kind :
                cluster.alarms().stream().map(Alarm::kind).distinct().sorted().toList()) {
            problems.add(new ClusterProblem("alarm-" + kind.name().toLowerCase(Locale.ROOT), true, Map.of()));
        }
        Map<Long, MemberReport> reports = currentReports(cluster, statuses);
        for (ClusterMember member : cluster.members()) {
            String name = cluster.nameOf(member.id());
            MemberReport report = reports.get(member.id());
            if (cluster.unreachable().contains(member.id())) {
                problems.add(new ClusterProblem(
                        member.hasStarted() ? "member-unreachable" : "member-not-started",
                        cluster.toleratedFailures() < 0,
                        Map.of("member", name, "id", member.hexId(), "urls", String.join(", ", member.peerUrls()))));
            } else if (report != null) {
                addProblems(name, report, lag(report, reports), problems);
            }
        }
        problems.sort(Comparator.comparing(problem -> !problem.isCritical()));
        return problems;
    }

    /** Returns the reports that are recent enough to judge their members by. */
    public static Map<Long, MemberReport> currentReports(ClusterSnapshot cluster, Map<Long, MemberStatus> statuses) {
        Map<Long, MemberReport> reports = new HashMap<>();
        statuses.forEach((id, status) -> {
            if (!cluster.unreachable().contains(id)
                    && cluster.sinceMillis() - status.receivedMillis() < MAX_REPORT_AGE_MILLIS) {
                status.report().ifPresent(report -> reports.put(id, report));
            }
        });
        return reports;
    }

    /** Returns how many committed entries a member has yet to apply. */
    public static long lag(MemberReport report, Map<Long, MemberReport> reports) {
        long committed = reports.values().stream()
                .mapToLong(MemberReport::committedIndex)
                .max()
                .orElse(0);
        return Math.max(0, committed - report.appliedIndex());
    }

    private static void addProblems(String name, MemberReport report, long lag, List<ClusterProblem> problems) {
        MemberReport.Storage storage = report.storage();
        if (lag > MAX_LAG) {
            problems.add(new ClusterProblem("member-lags", false, Map.of("member", name, "entries", lag)));
        }
        if (storage.quota() > 0 && storage.sizeInUse() > MAX_QUOTA_SHARE * storage.quota()) {
            long percent = 100 * storage.sizeInUse() / storage.quota();
            problems.add(new ClusterProblem("quota-nearly-full", false, Map.of("member", name, "percent", percent)));
        }
        if (storage.diskFree() < Math.min(MIN_DISK_FREE_BYTES, storage.diskTotal() / 4)) {
            problems.add(new ClusterProblem(
                    "disk-nearly-full", false, Map.of("member", name, "megabytes", storage.diskFree() >> 20)));
        }
        if (report.hasOpenPeerPort()) {
            problems.add(new ClusterProblem("peer-port-open", false, Map.of("member", name)));
        }
        for (MemberReport.Certificate certificate : report.certificates()) {
            Duration left = Duration.ofMillis(certificate.expiresMillis() - report.timeMillis());
            if (left.compareTo(CERTIFICATE_WARNING) < 0) {
                problems.add(new ClusterProblem(
                        left.isNegative() ? "certificate-expired" : "certificate-expires",
                        left.isNegative(),
                        Map.of("member", name, "use", certificate.use(), "days", left.toDays())));
            }
        }
    }
}
