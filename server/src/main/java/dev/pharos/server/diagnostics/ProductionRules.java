package dev.pharos.server.diagnostics;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.server.config.FeatureGates.FeatureGate;
import dev.pharos.server.config.SecurityOptions;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerOptions.BootstrapOptions;
import dev.pharos.server.diagnostics.ClusterMonitor.MemberStatus;
import dev.pharos.wire.internal.tls.PemFiles;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The requirements of {@code pharos doctor --production}, which a cluster for development need not meet. */
public final class ProductionRules {
    /** What no member can find out. */
    public static final String UNCHECKED =
            "firewalls, disk encryption, alerts, and whether a restore works; see “Before"
                    + " you go live” in docs/operate/production.md";

    private static final long MAX_CLOCK_MILLIS = 5000;
    private static final long MIN_OPEN_FILES = 8192;
    private static final int MAX_LISTED_USERS = 10;

    /** Each member evaluates these for itself, and reports the codes of those that it does not meet. */
    private static final List<Requirement> OF_OPTIONS = List.of(
            new Requirement(
                    "client-tls-off",
                    "Clients can connect without TLS",
                    "Use only https client URLs, with cert-file and key-file.",
                    options -> areSecure(options.member().urls().listenClient())
                            && areSecure(options.member().urls().listenClientHttp())),
            new Requirement(
                    "peer-tls-off",
                    "Peers can connect without a certificate",
                    "Use only https peer URLs, with peer-trusted-ca-file.",
                    options -> areSecure(options.member().urls().listenPeer())
                            && options.security().peer().caFile().isPresent()),
            new Requirement(
                    "peer-ca-shared",
                    "The certificates of clients also open the peer port",
                    "Use a separate CA for the members, or set peer-cert-allowed-cn.",
                    ProductionRules::hasOwnPeerAuthority),
            // Members that add themselves usually share one certificate, which cannot be revoked.
            new Requirement(
                    "peer-crl-missing",
                    "Peer certificates cannot be revoked without a restart",
                    "Set peer-crl-file, even if the list is empty.",
                    options -> options.security().peer().crlFile().isPresent()
                            || options.security().peer().caFile().isEmpty()
                            || options.bootstrap().autoJoin()),
            new Requirement(
                    "audit-log-off",
                    "There is no audit log",
                    "Set audit-log to a file.",
                    options -> options.security().audit().isPresent()),
            new Requirement(
                    "v2-enabled",
                    "The v2 API is enabled",
                    "Set enable-v2 to false, unless clients use it.",
                    options -> !options.service().http().v2Api()),
            new Requirement(
                    "empty-passwords",
                    "Empty passwords are accepted",
                    "Set reject-empty-passwords to true.",
                    options -> options.security().auth().rejectsEmptyPasswords()),
            new Requirement(
                    "corruption-checks-off",
                    "The data is not checked for corruption",
                    "Set corrupt-check-time to one hour, and enable the feature gate InitialCorruptCheck.",
                    options -> !options.storage().corruptCheckInterval().isZero()
                            && options.gates().isEnabled(FeatureGate.INITIAL_CORRUPT_CHECK)),
            new Requirement(
                    "may-found-again",
                    "A lost disk can lead to a second cluster",
                    "Set initial-cluster-state to existing.",
                    options -> options.bootstrap().state() == BootstrapOptions.ClusterState.EXISTING
                            || options.bootstrap().file().isPresent()),
            new Requirement(
                    "open-files-low",
                    "Fewer than " + MIN_OPEN_FILES + " files can be open",
                    "Raise the limit above the number of clients, with LimitNOFILE or ulimit -n.",
                    options -> !(ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix)
                            || unix.getMaxFileDescriptorCount() >= MIN_OPEN_FILES));

    private final ClusterSnapshot cluster;
    private final Map<Long, MemberReport> reports;
    private final List<Finding> findings = new ArrayList<>();

    private record Requirement(String code, String title, String step, Predicate<ServerOptions> isMet) {}

    /**
     * An unmet requirement.
     *
     * @param command may be empty
     */
    public record Finding(String code, String title, String step, String command) {}

    private ProductionRules(ClusterSnapshot cluster, Map<Long, MemberReport> reports) {
        this.cluster = cluster;
        this.reports = reports;
    }

    static List<String> unmetBy(ServerOptions options) {
        return OF_OPTIONS.stream()
                .filter(rule -> !rule.isMet().test(options))
                .map(Requirement::code)
                .toList();
    }

    private static boolean areSecure(List<ServerUrl> urls) {
        return urls.stream().allMatch(url -> url.isSecure() || url.isUnix());
    }

    private static boolean hasOwnPeerAuthority(ServerOptions options) {
        SecurityOptions.TlsFiles peer = options.security().peer();
        return !peer.callers().commonNames().isEmpty()
                || !peer.callers().hostNames().isEmpty()
                || Collections.disjoint(
                        authoritiesOf(peer), authoritiesOf(options.security().client()));
    }

    private static List<X509Certificate> authoritiesOf(SecurityOptions.TlsFiles files) {
        try {
            return files.caFile()
                    .map(file -> List.of(PemFiles.loadCertificates(Path.of(file))))
                    .orElse(List.of());
        } catch (IllegalArgumentException unusedFile) {
            return List.of();
        }
    }

    /** Returns the requirements that a cluster does not meet. The result names users. */
    public static List<Finding> check(ClusterSnapshot cluster, Map<Long, MemberStatus> statuses, List<Quota> quotas) {
        ProductionRules rules = new ProductionRules(cluster, ClusterRules.currentReports(cluster, statuses));
        rules.checkUsers(quotas);
        for (Requirement rule : OF_OPTIONS) {
            rules.checkMembers(
                    (id, report) -> report.settings().unmet().contains(rule.code()),
                    rule.code(),
                    rule.title(),
                    rule.step() + " Then restart the members, one at a time.");
        }
        rules.checkTopology();
        rules.checkMachines(statuses);
        rules.checkBackup();
        return rules.findings;
    }

    private void addIf(boolean condition, String code, String title, String step, String command) {
        if (condition) {
            findings.add(new Finding(code, title, step, command));
        }
    }

    private void checkMembers(BiPredicate<Long, MemberReport> isAffected, String code, String title, String step) {
        String names = reports.entrySet().stream()
                .filter(each -> isAffected.test(each.getKey(), each.getValue()))
                .map(each -> cluster.nameOf(each.getKey()))
                .sorted()
                .collect(Collectors.joining(", "));
        addIf(!names.isEmpty(), code, title + " on " + names, step, "");
    }

    private void checkUsers(List<Quota> quotas) {
        AuthState auth = cluster.auth();
        addIf(
                !auth.isEnabled(),
                "auth-off",
                "Authentication is disabled",
                "Any client can change any key. Create the users as described in"
                        + " docs/operate/security.md. The last step is:",
                "etcdctl auth enable");
        Set<String> limited = quotas.stream()
                .filter(quota -> quota.subject().kind() == Quota.Kind.USER
                        && quota.limits().keySet().containsAll(Set.of(Quota.Limit.BYTES, Quota.Limit.KEY_MEMORY)))
                .map(quota -> quota.subject().name().toUtf8())
                .collect(Collectors.toSet());
        List<String> unlimited = auth.userNames().stream()
                .filter(user -> !auth.permissionsOf(user).isRoot())
                .map(auth::ownerName)
                .distinct()
                .filter(owner ->
                        !limited.contains(owner) && !auth.chargedRanges(owner).isEmpty())
                .toList();
        addIf(
                !unlimited.isEmpty(),
                "quota-missing",
                "These users can fill the store or the memory for keys, for which they have no quota: "
                        + unlimited.stream().limit(MAX_LISTED_USERS).collect(Collectors.joining(", "))
                        + (unlimited.size() > MAX_LISTED_USERS ? " and others" : ""),
                "Applications from pharos apps add have a quota. Set one for each other user:",
                "pharos quota set user NAME --bytes 256MiB --key-memory 32MiB");
    }

    private void checkTopology() {
        List<String> hosts = cluster.members().stream()
                .filter(member -> !member.isLearner())
                .map(member -> member.peerUrls().get(0).replaceAll("^.*//|:\\d+$", ""))
                .toList();
        addIf(
                hosts.size() < 3,
                "too-few-members",
                "The cluster stops if one member fails",
                "Run three or five voting members.",
                "pharos cluster add NAME=HOST");
        addIf(
                Set.copyOf(hosts).size() < hosts.size(),
                "machine-shared",
                "Several members run on the same machine",
                "They fail together. Move each member to a machine of its own.",
                "pharos cluster move NAME=HOST");
    }

    private void checkMachines(Map<Long, MemberStatus> statuses) {
        long largest = reports.values().stream()
                .mapToLong(report -> report.settings().heapBytes())
                .max()
                .orElse(0);
        checkMembers(
                (id, report) -> 10 * report.settings().heapBytes() < 9 * largest,
                "heaps-differ",
                "The heap is smaller",
                "The smallest heap limits the whole cluster. Set the same PHAROS_HEAP for all members.");
        checkMembers(
                (id, report) -> report.storage().diskFree() + report.storage().size()
                        < report.storage().quota(),
                "disk-small",
                "The disk is full before the store reaches its quota",
                "A member stops when its disk is full. Enlarge the disk, or lower quota-backend-bytes.");
        checkMembers(
                (id, report) -> Math.abs(report.timeMillis()
                                - Objects.requireNonNull(statuses.get(id)).receivedMillis())
                        > MAX_CLOCK_MILLIS,
                "clocks-differ",
                "The clock differs by more than " + MAX_CLOCK_MILLIS / 1000 + " seconds",
                "The times in backups depend on the clocks. Enable time synchronization on all machines.");
    }

    private void checkBackup() {
        Optional<MemberReport.BackupProgress> backup = ClusterRules.continuousBackup(reports);
        addIf(
                backup.isEmpty(),
                "continuous-backup-missing",
                "No continuous backup is running",
                "Run it on another machine, as described in docs/operate/backup.md.",
                "pharos backup --to LOCATION --encryption-key-file FILE");
        addIf(
                backup.filter(running -> !running.isEncrypted()).isPresent(),
                "backup-unencrypted",
                "The continuous backup is not encrypted",
                "It contains all values and password hashes. Start an encrypted backup at a new location.",
                "pharos backup --to LOCATION --encryption-key-file FILE");
    }
}
