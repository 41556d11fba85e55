package dev.pharos.server.diagnostics;

import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.Quota;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.server.observation.usage.TrafficMeter.Window;
import dev.pharos.server.observation.usage.Usage;
import dev.pharos.server.observation.usage.UsageTable;
import dev.pharos.server.observation.usage.UsageTable.Dimension;
import dev.pharos.server.observation.usage.UsageTable.Measure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the clients that cause a problem, and the quota that would stop them. The result names users and keys, so only
 * the role root may see it. An instance serves one diagnosis and is not thread-safe.
 */
public final class CauseAnalysis {
    private static final Map<ProblemKind, Cause> CAUSES = Map.of(
            ProblemKind.ALARM_NOSPACE, new Cause(Window.HOUR, Measure.BYTES_WRITTEN, "KiB in the last hour"),
            ProblemKind.QUOTA_NEARLY_FULL, new Cause(Window.HOUR, Measure.BYTES_WRITTEN, "KiB in the last hour"),
            ProblemKind.MEMORY_NEARLY_FULL, new Cause(Window.HOUR, Measure.WRITES, "writes in the last hour"),
            ProblemKind.CALLS_REJECTED, new Cause(Window.MINUTE, Measure.REJECTED, "rejected calls"),
            ProblemKind.STORE_FILLING, new Cause(Window.MINUTE, Measure.BYTES_WRITTEN, "KiB in the last minute"),
            ProblemKind.LEASES_LEAK, new Cause(Window.MINUTE, Measure.UNUSED_LEASES, "leases without keys"),
            ProblemKind.HOT_KEY, new Cause(Window.MINUTE, Measure.WATCHES, "watches"));

    private static final Map<ProblemKind, Remedy> REMEDIES = Map.of(
            ProblemKind.STORE_FILLING, new Remedy("--bytes-per-second 1KiB", "kilobytes", 1024),
            ProblemKind.LEASES_LEAK, new Remedy("--leases 100", "leases", 1),
            ProblemKind.HOT_KEY, new Remedy("--writes-per-second 1", "watchers", 1));

    /** A sub-prefix is reported instead of its top-level prefix if it has at least this share of the usage. */
    private static final double DOMINANT_SHARE = 0.8;

    private final ClusterUsage usage;
    private final ClusterSnapshot cluster;
    private final String registryPrefix;
    private final boolean hasUsers;
    private final Map<Window, UsageTable> tables = new EnumMap<>(Window.class);

    /**
     * The result for one problem.
     *
     * @param cause lists the heaviest clients
     * @param command limits one of these clients, if that is justified and safe
     */
    public record Advice(String cause, Optional<String> command) {}

    /** The window and the measure in which the clients that cause a problem rank highest. */
    private record Cause(Window window, Measure measure, String unit) {
        String describe(Usage row) {
            return row.get(measure) / (measure == Measure.BYTES_WRITTEN ? 1024 : 1) + " " + unit;
        }
    }

    /**
     * The quota that fixes a problem. Limiting the wrong client is an outage, so a suspect must cause half the load.
     *
     * @param detail the name of the problem's detail that holds its size
     * @param scale converts that detail to the unit of the cause's measure
     */
    private record Remedy(String flag, String detail, long scale) {
        boolean isJustified(long ofSuspect, ClusterProblem problem) {
            return problem.details().get(detail) instanceof Long measured && 2 * ofSuspect >= measured * scale;
        }
    }

    /** @param kind as {@code pharos quota} calls it */
    private record Suspect(String kind, String name, Usage row) {
        String subject() {
            return kind + " " + TerminalText.shellWord(TerminalText.line(name));
        }
    }

    public CauseAnalysis(ClusterUsage usage, ClusterSnapshot cluster, String registryPrefix, boolean hasUsers) {
        this.usage = usage;
        this.cluster = cluster;
        this.registryPrefix = registryPrefix;
        this.hasUsers = hasUsers;
    }

    /** Returns nothing if clients do not cause this kind of problem, or if none stands out. */
    public Optional<Advice> advise(ClusterProblem problem) {
        Cause cause = CAUSES.get(problem.kind());
        List<Suspect> suspects = cause == null ? List.of() : findSuspects(cause);
        if (cause == null || suspects.isEmpty()) {
            return Optional.empty();
        }
        String text = suspects.stream()
                .map(suspect -> suspect.subject() + " (" + cause.describe(suspect.row()) + ")")
                .collect(Collectors.joining(", "));
        Optional<String> command = Optional.ofNullable(REMEDIES.get(problem.kind()))
                .flatMap(remedy -> suspects.stream()
                        .filter(suspect -> remedy.isJustified(suspect.row().get(cause.measure()), problem)
                                && canBeLimited(suspect, cause))
                        .findFirst()
                        .map(suspect -> commandFor(suspect, problem, remedy)));
        return Optional.of(new Advice(text, command));
    }

    private String commandFor(Suspect suspect, ClusterProblem problem, Remedy remedy) {
        return problem.kind() == ProblemKind.LEASES_LEAK && hasLeaseLimit(suspect)
                ? "pharos quota clean " + suspect.subject() + " --yes   # after you have stopped the client"
                : "pharos quota set " + suspect.subject() + " " + remedy.flag();
    }

    private boolean hasLeaseLimit(Suspect suspect) {
        return usage.quotas().stream()
                .map(TenantQuotas.QuotaUsage::quota)
                .anyMatch(quota -> quota.subject().name().toUtf8().equals(suspect.name())
                        && quota.limits().containsKey(Quota.Limit.LEASES));
    }

    /**
     * The watchers of a hot key are not its writers, and limiting the registry would stop registrations and drains. A
     * limit for the prefix of all applications would stop the innocent ones too.
     */
    private boolean canBeLimited(Suspect suspect, Cause cause) {
        String name = suspect.name();
        return switch (suspect.kind()) {
            case "user" -> !name.equals("root") && cause.measure() != Measure.WATCHES;
            case "prefix" ->
                !name.contains("%")
                        && !name.equals(ApplicationKeys.APPS)
                        && Stream.of(registryPrefix, DiscoveryKeys.defaults().root(), SiteKeys.COPIES)
                                .noneMatch(reserved -> name.startsWith(reserved) || reserved.startsWith(name));
            default -> cause.measure() == Measure.UNUSED_LEASES && !hasUsers;
        };
    }

    /** Returns a problem for each application, and each other user, whose calls lacked a permission. */
    public List<ClusterProblem> findDeniedCalls(Window window) {
        Map<String, Long> calls = new TreeMap<>();
        tableOf(window)
                .rows(Dimension.USER)
                .forEach(
                        (user, row) -> calls.merge(cluster.auth().ownerName(user), row.get(Measure.DENIED), Long::sum));
        return calls.entrySet().stream()
                .filter(user -> user.getValue() > 0)
                .map(user -> ClusterProblem.warning(
                        ProblemKind.CALLS_DENIED,
                        Map.of(
                                "user",
                                user.getKey(),
                                "calls",
                                user.getValue(),
                                "window",
                                window.name().toLowerCase(Locale.ROOT))))
                .toList();
    }

    private UsageTable tableOf(Window window) {
        return tables.computeIfAbsent(
                window, first -> usage.sumOfMembers(window, cluster).table());
    }

    private List<Suspect> findSuspects(Cause cause) {
        UsageTable table = tableOf(cause.window());
        ToDoubleFunction<Usage> amount = row -> (double) row.get(cause.measure());
        ToDoubleFunction<Usage> ofPrefix = cause.measure() == Measure.WATCHES
                ? row -> amount.applyAsDouble(row) * (double) row.get(Measure.WRITES)
                : amount;
        Optional<Suspect> topLevel =
                heaviest("prefix", ClusterUsage.prefixes(table, List.of(Dimension.TOP_PREFIX)), ofPrefix);
        ToDoubleFunction<Usage> share =
                cause.measure() == Measure.WATCHES ? row -> (double) row.get(Measure.WRITES) : amount;
        double ofTopLevel = topLevel.map(one -> share.applyAsDouble(one.row())).orElse(0.0);
        List<Suspect> suspects = new ArrayList<>();
        heaviest("user", table.rows(Dimension.USER), amount).ifPresent(suspects::add);
        heaviest("prefix", ClusterUsage.prefixes(table, List.of(Dimension.PART)), ofPrefix)
                .filter(part -> share.applyAsDouble(part.row()) >= DOMINANT_SHARE * ofTopLevel)
                .or(() -> topLevel)
                .ifPresent(suspects::add);
        heaviest("address", table.rows(Dimension.ADDRESS), amount).ifPresent(suspects::add);
        return suspects;
    }

    private static Optional<Suspect> heaviest(String kind, Map<String, Usage> rows, ToDoubleFunction<Usage> weight) {
        return rows.entrySet().stream()
                .filter(row -> weight.applyAsDouble(row.getValue()) > 0)
                .max(Comparator.comparingDouble(row -> weight.applyAsDouble(row.getValue())))
                .map(row -> new Suspect(kind, row.getKey(), row.getValue()));
    }
}
