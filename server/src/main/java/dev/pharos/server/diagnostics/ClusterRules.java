package dev.pharos.server.diagnostics;

import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.server.diagnostics.ClusterMonitor.MemberStatus;
import dev.pharos.server.diagnostics.MemberReport.BackupProgress;
import dev.pharos.server.diagnostics.MemberReport.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Finds the problems that the members' reports show, for the console and {@code pharos doctor}. The alert rules in
 * {@code packaging/monitoring} have the same thresholds.
 */
public final class ClusterRules {
    /** How old the last backup may be: a day, and some time to take the next. */
    static final Duration BACKUP_INTERVAL = Duration.ofHours(26);

    /** The number of entries from which a member counts as lagging; under load, the reports differ by fewer. */
    private static final long MAX_LAG = 10_000;

    private static final Duration MAX_BACKUP_LAG = Duration.ofMinutes(5);

    private static final long MAX_PERCENT = 80;
    private static final long FILLING_PERCENT = 50;

    /** Growth per hour, in percent of the quota. Above it, less than an hour of history fits. */
    private static final long MAX_HOURLY_PERCENT = 70;

    private static final long MAX_SYNC_MILLIS = 50;
    private static final long MAX_ROUND_TRIP_MILLIS = 150;
    private static final long MAX_EVENTS_PER_SECOND = 2000;
    private static final long MAX_EVENTS_PER_REVISION = 100;

    /** In addition to two per connection, because an idle client keeps its lease. */
    private static final long MAX_UNUSED_LEASES = 1000;

    private static final Duration CERTIFICATE_WARNING = Duration.ofDays(30);

    private final ClusterSnapshot cluster;
    private final Map<Long, MemberReport> reports;

    private final List<ClusterProblem> problems = new ArrayList<>();

    private ClusterRules(ClusterSnapshot cluster, Map<Long, MemberReport> reports) {
        this.cluster = cluster;
        this.reports = reports;
    }

    /** Returns the problems of a cluster, the critical ones first. */
    public static List<ClusterProblem> findProblems(ClusterSnapshot cluster, Map<Long, MemberStatus> statuses) {
        ClusterRules rules = new ClusterRules(cluster, currentReports(cluster, statuses));
        rules.checkQuorum();
        rules.checkVersions(statuses);
        rules.checkSpace();
        rules.checkHistory();
        rules.checkNetwork();
        rules.checkLeasesAndBackups();
        cluster.members().forEach(rules::checkMember);
        rules.problems.sort(Comparator.comparing(problem -> !problem.isCritical()));
        return rules.problems;
    }

    /**
     * Returns a problem if a resource is filling, and the quotas together exceed it. Most applications use little of
     * their quota, so the sum alone is no reason for a warning.
     *
     * @param limit the limit of the quotas that divides the resource
     * @param capacityBytes 0 if the resource has no limit
     */
    public static Optional<ClusterProblem> findOvercommitment(
            Quota.Limit limit, List<Quota> quotas, long usedBytes, long capacityBytes) {
        // Without a limit for key memory, all permitted bytes may be in keys, each of which may have a copy.
        double allowedBytes = quotas.stream()
                .mapToDouble(quota ->
                        quota.limits().getOrDefault(limit, 2 * quota.limits().getOrDefault(Quota.Limit.BYTES, 0L)))
                .sum();
        if (capacityBytes <= 0 || 100 * usedBytes / capacityBytes < FILLING_PERCENT || allowedBytes <= capacityBytes) {
            return Optional.empty();
        }
        return Optional.of(ClusterProblem.warning(
                limit == Quota.Limit.BYTES ? ProblemKind.STORE_OVERCOMMITTED : ProblemKind.MEMORY_OVERCOMMITTED,
                Map.of("percent", 100 * usedBytes / capacityBytes, "allowed", (long)
                        (100 * allowedBytes / capacityBytes))));
    }

    /** Returns the reports that are recent enough to judge their members by. */
    public static Map<Long, MemberReport> currentReports(ClusterSnapshot cluster, Map<Long, MemberStatus> statuses) {
        Map<Long, MemberReport> reports = new HashMap<>();
        statuses.forEach((id, status) -> {
            if (!cluster.unreachable().contains(id) && status.isCurrent(cluster)) {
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

    static Optional<BackupProgress> continuousBackup(Map<Long, MemberReport> reports) {
        return reports.values().stream()
                .flatMap(report -> Stream.ofNullable(report.health().continuousBackup()))
                .max(Comparator.comparingLong(BackupProgress::restorableMillis));
    }

    /** Returns the latest time that a backup of any kind can restore; 0 if no member knows of a backup. */
    public static long lastBackupMillis(Map<Long, MemberReport> reports) {
        return reports.values().stream()
                .mapToLong(report -> report.health().backupMillis())
                .reduce(
                        continuousBackup(reports)
                                .map(BackupProgress::restorableMillis)
                                .orElse(0L),
                        Math::max);
    }

    private void warnIf(boolean condition, ProblemKind kind, Map<String, Object> details) {
        if (condition) {
            problems.add(ClusterProblem.warning(kind, details));
        }
    }

    private void checkQuorum() {
        if (cluster.leader() == 0) {
            problems.add(new ClusterProblem(ProblemKind.NO_LEADER, true, Map.of()));
        }
        cluster.alarms().stream()
                .map(Alarm::kind)
                .distinct()
                .sorted()
                .map(kind -> kind == Alarm.Kind.NOSPACE ? ProblemKind.ALARM_NOSPACE : ProblemKind.ALARM_CORRUPT)
                .forEach(kind -> problems.add(new ClusterProblem(kind, true, Map.of())));
        long voters =
                cluster.members().stream().filter(member -> !member.isLearner()).count();
        warnIf(
                voters > 1 && cluster.toleratedFailures() == 0,
                ProblemKind.QUORUM_AT_RISK,
                Map.of("up", voters / 2 + 1, "voters", voters));
    }

    private void checkVersions(Map<Long, MemberStatus> statuses) {
        List<String> versions = statuses.entrySet().stream()
                .filter(status -> !cluster.unreachable().contains(status.getKey()))
                .map(status -> status.getValue().version())
                .distinct()
                .sorted()
                .toList();
        warnIf(versions.size() > 1, ProblemKind.VERSIONS_DIFFER, Map.of("versions", String.join("; ", versions)));
    }

    private void checkLeasesAndBackups() {
        List<Health> all = reports.values().stream().map(MemberReport::health).toList();
        long unused = all.stream().mapToLong(Health::leasesWithoutKeys).min().orElse(0);
        long connections = all.stream().mapToLong(Health::connections).sum();
        warnIf(unused > MAX_UNUSED_LEASES + 2 * connections, ProblemKind.LEASES_LEAK, Map.of("leases", unused));

        // A member without a report may have sent the last backup.
        continuousBackup(reports)
                .filter(backup -> all.size() == cluster.members().size())
                .ifPresent(backup -> {
                    Duration lag = Duration.ofMillis(cluster.sinceMillis() - backup.restorableMillis());
                    warnIf(
                            lag.compareTo(MAX_BACKUP_LAG) > 0,
                            ProblemKind.BACKUP_BEHIND,
                            Map.of("minutes", lag.toMinutes()));
                });
        if (all.size() == cluster.members().size() && all.stream().anyMatch(Health::hasOldData)) {
            long last = all.stream().mapToLong(Health::backupMillis).max().orElse(0);
            Duration age = Duration.ofMillis(cluster.sinceMillis() - last);
            warnIf(last == 0, ProblemKind.BACKUP_MISSING, Map.of());
            warnIf(
                    last > 0 && age.compareTo(BACKUP_INTERVAL) > 0,
                    ProblemKind.BACKUP_OLD,
                    Map.of("hours", age.toHours()));
        }
    }

    private void checkMember(ClusterMember member) {
        String name = cluster.nameOf(member.id());
        MemberReport report = reports.get(member.id());
        if (cluster.unreachable().contains(member.id())) {
            problems.add(new ClusterProblem(
                    member.hasStarted() ? ProblemKind.MEMBER_UNREACHABLE : ProblemKind.MEMBER_NOT_STARTED,
                    cluster.toleratedFailures() < 0,
                    Map.of("member", name, "id", member.hexId(), "urls", String.join(", ", member.peerUrls()))));
        } else if (report != null) {
            long lag = lag(report, reports);
            if (isStalled(report)) {
                problems.add(new ClusterProblem(
                        ProblemKind.MEMBER_STALLED, true, Map.of("member", name, "entry", report.appliedIndex())));
            } else {
                warnIf(lag > MAX_LAG, ProblemKind.MEMBER_LAGS, Map.of("member", name, "entries", lag));
            }
            checkDiskSpace(name, report.storage());
            checkDisk(member, report.health());
            checkLoad(name, report.health());
            checkSecurity(name, report);
        }
    }

    private void checkDiskSpace(String name, MemberReport.Storage storage) {
        if (DataDir.isNearlyFull(storage.diskFree(), storage.diskTotal())) {
            problems.add(new ClusterProblem(
                    ProblemKind.DISK_NEARLY_FULL,
                    DataDir.isCriticallyFull(storage.diskFree(), storage.diskTotal()),
                    Map.of("member", name, "megabytes", storage.diskFree() >> 20)));
        }
    }

    /** A hung disk completes no write, so it has no latencies. Without a leader, no member makes progress. */
    private boolean isStalled(MemberReport report) {
        MemberReport.Progress earlier = report.health().earlier();
        boolean hasWork = earlier.failedProposals() > 0
                || reports.values().stream()
                        .anyMatch(any -> any.health().earlier().committedIndex() > report.appliedIndex());
        return cluster.leader() != 0 && hasWork && earlier.appliedIndex() == report.appliedIndex();
    }

    /** All members have the same keys, so only one is reported. Uses the least growth, to ignore catching up. */
    private void checkSpace() {
        ToLongFunction<MemberReport> ofQuota =
                report -> percentOfQuota(report, report.storage().sizeInUse());
        warnOfWorst(ProblemKind.QUOTA_NEARLY_FULL, ofQuota);
        warnOfWorst(ProblemKind.MEMORY_NEARLY_FULL, report -> report.health().memoryPercent());
        reports.entrySet().stream()
                .min(Comparator.comparingLong(
                        each -> each.getValue().health().lastMinute().grownBytes()))
                .ifPresent(least -> {
                    long growth = least.getValue().health().lastMinute().grownBytes();
                    warnIf(
                            percentOfQuota(least.getValue(), 60 * growth) > MAX_HOURLY_PERCENT,
                            ProblemKind.STORE_FILLING,
                            Map.of("member", cluster.nameOf(least.getKey()), "kilobytes", growth >> 10));
                });
    }

    private void checkHistory() {
        reports.values().stream()
                .flatMap(report -> Stream.ofNullable(report.shortHistory()))
                .findAny()
                .ifPresent(history -> warnIf(
                        true,
                        ProblemKind.HISTORY_SHORTENED,
                        Map.of("seconds", history.seconds(), "writer", history.writer())));
    }

    private static long percentOfQuota(MemberReport report, long bytes) {
        return report.storage().quota() > 0 ? 100 * bytes / report.storage().quota() : 0;
    }

    private void warnOfWorst(ProblemKind kind, ToLongFunction<MemberReport> percentOf) {
        reports.entrySet().stream()
                .max(Comparator.comparingLong(each -> percentOf.applyAsLong(each.getValue())))
                .ifPresent(worst -> {
                    long percent = percentOf.applyAsLong(worst.getValue());
                    warnIf(
                            percent >= MAX_PERCENT,
                            kind,
                            Map.of("member", cluster.nameOf(worst.getKey()), "percent", percent));
                });
    }

    private void checkDisk(ClusterMember member, Health health) {
        Map<String, Object> disk =
                new HashMap<>(Map.of("member", cluster.nameOf(member.id()), "millis", health.syncMillis()));
        if (member.id() == cluster.leader()) {
            member.clientUrls().stream().findFirst().ifPresent(url -> disk.put("leaderUrl", url));
            reachablePeers(member.id())
                    .filter(other -> !other.isLearner())
                    .forEach(other -> disk.put("otherId", other.hexId()));
        }
        warnIf(health.syncMillis() > MAX_SYNC_MILLIS, ProblemKind.DISK_SLOW, disk);
    }

    private Stream<ClusterMember> reachablePeers(long id) {
        return cluster.members().stream()
                .filter(other -> other.id() != id && !cluster.unreachable().contains(other.id()));
    }

    /** Reports only the slowest path: one slow machine makes all of its paths slow. */
    private void checkNetwork() {
        record Path(long from, ClusterMember to, long millis) {}
        reports.entrySet().stream()
                .flatMap(from -> reachablePeers(from.getKey())
                        .map(to -> new Path(
                                from.getKey(),
                                to,
                                from.getValue().health().roundTripMillis().getOrDefault(to.hexId(), 0L))))
                .max(Comparator.comparingLong(Path::millis))
                .filter(path -> path.millis() > MAX_ROUND_TRIP_MILLIS)
                .ifPresent(path -> {
                    String from = cluster.nameOf(path.from());
                    String to = cluster.nameOf(path.to().id());
                    String host = path.to().peerUrls().get(0).replaceAll("^.*//\\[?|]?:\\d+$", "");
                    problems.add(ClusterProblem.warning(
                            ProblemKind.NETWORK_SLOW,
                            Map.of("member", from, "peer", to, "millis", path.millis(), "host", host)));
                });
    }

    private void checkLoad(String name, Health health) {
        MemberReport.Totals minute = health.lastMinute();
        warnIf(
                minute.rejections() > 0,
                ProblemKind.CALLS_REJECTED,
                Map.of("member", name, "calls", minute.rejections()));
        long perSecond = minute.events() / Math.max(10, minute.seconds());
        long perRevision = minute.events() / Math.max(1, minute.revisions());
        warnIf(
                perSecond >= MAX_EVENTS_PER_SECOND && perRevision >= MAX_EVENTS_PER_REVISION,
                ProblemKind.HOT_KEY,
                Map.of("member", name, "events", perSecond, "watchers", perRevision));
    }

    private void checkSecurity(String name, MemberReport report) {
        MemberReport.Settings settings = report.settings();
        boolean hasUsers = cluster.auth().isEnabled();
        warnIf(hasUsers && settings.hasOpenPeerPort(), ProblemKind.PEER_PORT_OPEN, Map.of("member", name));
        (hasUsers ? settings.plaintextUrls() : settings.openUrls())
                .stream()
                        .limit(1)
                        .forEach(url -> problems.add(ClusterProblem.warning(
                                hasUsers ? ProblemKind.PASSWORDS_IN_CLEAR : ProblemKind.CLIENT_PORT_OPEN,
                                Map.of("member", name, "url", url))));
        settings.unsafeFlags()
                .forEach(flag -> problems.add(
                        ClusterProblem.warning(ProblemKind.FLAG_UNSAFE, Map.of("member", name, "flag", flag))));
        for (MemberReport.Certificate certificate : report.certificates()) {
            Duration left = Duration.ofMillis(certificate.expiresMillis() - report.timeMillis());
            if (left.compareTo(CERTIFICATE_WARNING) < 0) {
                problems.add(new ClusterProblem(
                        left.isNegative() ? ProblemKind.CERTIFICATE_EXPIRED : ProblemKind.CERTIFICATE_EXPIRES,
                        left.isNegative(),
                        Map.of("member", name, "use", certificate.use(), "days", left.toDays())));
            }
        }
    }
}
