package dev.pharos.server.api.console.page;

import com.google.gson.Gson;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.server.api.console.cluster.ClusterMonitor;
import dev.pharos.server.api.console.cluster.ClusterProblem;
import dev.pharos.server.api.console.cluster.ClusterSnapshot;
import dev.pharos.server.api.console.cluster.DataComparison;
import dev.pharos.server.api.console.cluster.ProblemKind;
import dev.pharos.server.observation.usage.TrafficMeter.Window;
import dev.pharos.server.observation.usage.Usage;
import dev.pharos.server.observation.usage.UsageTable;
import dev.pharos.server.observation.usage.UsageTable.Dimension;
import dev.pharos.server.observation.usage.UsageTable.Measure;
import dev.pharos.wire.internal.budget.Quota;
import dev.pharos.wire.internal.text.TerminalText;
import dev.pharos.wire.registry.DiscoveryKeys;
import dev.pharos.wire.registry.SiteKeys;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The pages of {@code pharos doctor}. It has the problems of the overview, as finished texts. For the role root, it
 * also compares the members' data, and names the clients that cause a problem.
 */
final class DoctorPage {
    private static final Map<ProblemKind, Cause> CAUSES = Map.of(
            ProblemKind.ALARM_NOSPACE, new Cause(Window.HOUR, Measure.BYTES_WRITTEN, "KiB in an hour"),
            ProblemKind.QUOTA_NEARLY_FULL, new Cause(Window.HOUR, Measure.BYTES_WRITTEN, "KiB in an hour"),
            ProblemKind.MEMORY_NEARLY_FULL, new Cause(Window.HOUR, Measure.WRITES, "writes in an hour"),
            ProblemKind.CALLS_REFUSED, new Cause(Window.MINUTE, Measure.REFUSED, "refused calls"),
            ProblemKind.STORE_FILLING, new Cause(Window.MINUTE, Measure.BYTES_WRITTEN, "KiB in a minute"),
            ProblemKind.LEASES_LEAK, new Cause(Window.MINUTE, Measure.UNUSED_LEASES, "leases without keys"),
            ProblemKind.HOT_KEY, new Cause(Window.MINUTE, Measure.WATCHES, "watches"));

    private static final Map<ProblemKind, Cure> CURES = Map.of(
            ProblemKind.STORE_FILLING, new Cure("--bytes-per-second 1KiB", "kilobytes", 1024),
            ProblemKind.LEASES_LEAK, new Cure("--leases 100", "leases", 1),
            ProblemKind.HOT_KEY, new Cure("--writes-per-second 1", "watchers", 1));

    /** A part of a folder is named in its place if it has this much of it. */
    private static final double DOMINANT_SHARE = 0.8;

    private static final Duration COMPARISON_WAIT = Duration.ofSeconds(1);

    private final PageRequest request;
    private final Map<Window, UsageTable> usage = new EnumMap<>(Window.class);

    /** Where the clients that cause a problem lead. */
    private record Cause(Window window, Measure measure, String unit) {
        String describe(Usage row) {
            return row.get(measure) / (measure == Measure.BYTES_WRITTEN ? 1024 : 1) + " " + unit;
        }
    }

    /**
     * The quota that ends a problem. For the wrong client it is an outage, so a suspect must explain half of it.
     *
     * @param detail of the problem, which says how large it is
     * @param scale of that detail, in the measure of the cause
     */
    private record Cure(String flag, String detail, long scale) {
        boolean isJustified(long ofSuspect, ClusterProblem problem) {
            return problem.details().get(detail) instanceof Long measured && 2 * ofSuspect >= measured * scale;
        }
    }

    /** @param kind as {@code pharos quota} calls it */
    private record Suspect(String kind, String name, Usage row) {}

    private DoctorPage(PageRequest request) {
        this.request = request;
    }

    static JsonObjectBuilder render(PageRequest first) throws InterruptedException {
        ClusterMonitor monitor = first.sources().cluster();
        List<ClusterMember> silent = monitor.findSilentMembers();
        PageRequest request = first.renewed();
        List<ClusterProblem> problems = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        JsonObjectBuilder json = OverviewPage.render(request, problems);
        ClusterSnapshot cluster = monitor.current();
        silent.forEach(member -> problems.add(
                ClusterProblem.warning(ProblemKind.MEMBER_SILENT, Map.of("member", cluster.nameOf(member.id())))));
        monitor.statuses().forEach((id, status) -> {
            if (status.report().isEmpty()) {
                skipped.add("the disk, the space and the settings of " + cluster.nameOf(id) + ", which is etcd");
            }
        });
        if (!json.has("services")) {
            skipped.add("some services: there are too many to read in time");
        }
        if (!request.viewer().isRoot()) {
            skipped.add("the members' data, and the services that this user may not read: these need the role root");
        } else if (cluster.members().size() > 1) {
            Optional<DataComparison.Result> data = request.text("quick").isEmpty() && silent.isEmpty()
                    ? request.sources().data().get(COMPARISON_WAIT)
                    : Optional.of(new DataComparison.Result(List.of(), List.of("the members' data"), 0));
            data.ifPresent(result -> problems.addAll(0, result.problems()));
            skipped.addAll(
                    data.map(DataComparison.Result::skipped).orElse(List.of("the members' data: it takes long")));
            json.with("isComparing", data.isEmpty());
        }
        DoctorPage page = new DoctorPage(request);
        return json.with("problems", problems.stream().map(page::describe).toList())
                .with("skipped", skipped)
                .with("memory", describeMemory(request, cluster));
    }

    /** Returns the memory plan of the member that answers, with its current use. */
    private static List<JsonObjectBuilder> describeMemory(PageRequest request, ClusterSnapshot cluster) {
        String member = cluster.nameOf(request.sources().member().memberId());
        return request.sources().heap().parts().stream()
                .map(part -> new JsonObjectBuilder()
                        .with("process", member)
                        .with("part", part.name())
                        .with("usedBytes", part.usedBytes().getAsLong())
                        .with("limitBytes", part.limitBytes()))
                .toList();
    }

    private JsonObjectBuilder describe(ClusterProblem problem) {
        JsonObjectBuilder json = new JsonObjectBuilder()
                .with("code", problem.kind().code())
                .with("isCritical", problem.isCritical())
                .with("title", problem.fill(problem.kind().title()))
                .with("step", problem.fill(problem.kind().step()))
                .with("command", problem.command());
        Cause cause = CAUSES.get(problem.kind());
        List<Suspect> suspects = cause == null || !request.viewer().isRoot() ? List.of() : findSuspects(cause);
        if (cause == null || suspects.isEmpty()) {
            return json;
        }
        json.with(
                "cause",
                suspects.stream()
                        .map(suspect -> suspect.kind() + " " + TerminalText.shellWord(TerminalText.line(suspect.name()))
                                + " (" + cause.describe(suspect.row()) + ")")
                        .collect(Collectors.joining(", ")));
        Cure cure = CURES.get(problem.kind());
        for (Suspect suspect : suspects) {
            if (cure != null
                    && cure.isJustified(suspect.row().get(cause.measure()), problem)
                    && canBeLimited(suspect, cause)) {
                String subject = suspect.kind() + " " + TerminalText.shellWord(TerminalText.line(suspect.name()));
                return json.with(
                        "command",
                        problem.kind() == ProblemKind.LEASES_LEAK && hasLeaseLimit(suspect)
                                ? "pharos quota clean " + subject + " --yes   # when you have stopped its programs"
                                : "pharos quota set " + subject + " " + cure.flag());
            }
        }
        return json;
    }

    private boolean hasLeaseLimit(Suspect suspect) {
        return request.sources().usage().quotas().stream()
                .map(TenantQuotas.Standing::quota)
                .anyMatch(quota -> quota.subject().name().toUtf8().equals(suspect.name())
                        && quota.limits().containsKey(Quota.Limit.LEASES));
    }

    /** Those who watch a hot key don't write it, and a limit for the registry would stop registrations and drains. */
    private boolean canBeLimited(Suspect suspect, Cause cause) {
        String name = suspect.name();
        return switch (suspect.kind()) {
            case "user" -> !name.equals("root") && cause.measure() != Measure.WATCHES;
            case "prefix" ->
                !name.contains("%")
                        && Stream.of(
                                        RegistryReader.folderOf(request),
                                        DiscoveryKeys.defaults().folder(),
                                        SiteKeys.COPIES)
                                .noneMatch(kept -> name.startsWith(kept) || kept.startsWith(name));
            default ->
                cause.measure() == Measure.UNUSED_LEASES
                        && request.viewer().user().isEmpty();
        };
    }

    private List<Suspect> findSuspects(Cause cause) {
        UsageTable table = usage.computeIfAbsent(
                cause.window(), window -> TopPage.sumOfMembers(request, window).table());
        ToDoubleFunction<Usage> amount = row -> (double) row.get(cause.measure());
        ToDoubleFunction<Usage> ofPrefix = cause.measure() == Measure.WATCHES
                ? row -> amount.applyAsDouble(row) * (double) row.get(Measure.WRITES)
                : amount;
        Optional<Suspect> folder = heaviest("prefix", TopPage.prefixes(table, List.of(Dimension.FOLDER)), ofPrefix);
        ToDoubleFunction<Usage> share =
                cause.measure() == Measure.WATCHES ? row -> (double) row.get(Measure.WRITES) : amount;
        double ofFolder = folder.map(one -> share.applyAsDouble(one.row())).orElse(0.0);
        List<Suspect> suspects = new ArrayList<>();
        heaviest("user", table.rows(Dimension.USER), amount).ifPresent(suspects::add);
        heaviest("prefix", TopPage.prefixes(table, List.of(Dimension.PART)), ofPrefix)
                .filter(part -> share.applyAsDouble(part.row()) >= DOMINANT_SHARE * ofFolder)
                .or(() -> folder)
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

    /** Renders what a bug report needs. Of keys it has only the first folder, because the rest may be secret. */
    static JsonObjectBuilder renderBundle(PageRequest request) throws InterruptedException {
        if (!request.viewer().isRoot()) {
            return TopPage.needsRoot();
        }
        ClusterSnapshot cluster = request.sources().cluster().current();
        Map<String, Object> reports = new TreeMap<>();
        request.sources()
                .cluster()
                .statuses()
                .forEach((id, status) -> reports.put(
                        cluster.nameOf(id),
                        status.report()
                                .map(new Gson()::toJsonTree)
                                .map(Object.class::cast)
                                .orElse(status.version())));
        UsageTable usage = TopPage.sumOfMembers(request, Window.HOUR).table();
        return new JsonObjectBuilder()
                .with("member", cluster.nameOf(request.sources().member().memberId()))
                .with("reports", reports)
                .with("users", TopPage.describe(usage.rows(Dimension.USER), Optional.empty()))
                .with("folders", TopPage.describe(TopPage.prefixes(usage, List.of(Dimension.FOLDER)), Optional.empty()))
                .with("metrics", request.sources().metrics().get())
                .with("threads", describeThreads());
    }

    private static String describeThreads() {
        StringBuilder text = new StringBuilder();
        Arrays.stream(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 40))
                .forEach(thread -> {
                    text.append('"').append(thread.getThreadName()).append("\" ");
                    text.append(thread.getThreadState()).append('\n');
                    Arrays.stream(thread.getStackTrace())
                            .forEach(frame -> text.append("\tat ").append(frame).append('\n'));
                });
        return text.toString();
    }
}
