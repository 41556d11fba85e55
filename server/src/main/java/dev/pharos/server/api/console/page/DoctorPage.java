package dev.pharos.server.api.console.page;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.diagnostics.CauseAnalysis;
import dev.pharos.server.diagnostics.ClusterMonitor;
import dev.pharos.server.diagnostics.ClusterProblem;
import dev.pharos.server.diagnostics.ClusterRules;
import dev.pharos.server.diagnostics.ClusterSnapshot;
import dev.pharos.server.diagnostics.ClusterUsage;
import dev.pharos.server.diagnostics.DataComparison;
import dev.pharos.server.diagnostics.ProblemKind;
import dev.pharos.server.diagnostics.ProductionRules;
import dev.pharos.server.observation.usage.TrafficMeter.Window;
import dev.pharos.server.observation.usage.UsageTable;
import dev.pharos.server.observation.usage.UsageTable.Dimension;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The pages of {@code pharos doctor}. They have the overview's problems, with the details filled in. For the role root,
 * they also compare the members' data, and name the clients that cause a problem.
 */
final class DoctorPage {
    private static final Duration COMPARISON_WAIT = Duration.ofSeconds(1);

    private DoctorPage() {}

    static JsonBuilder render(PageRequest first) throws InterruptedException {
        boolean isProduction = !first.text("production").isEmpty();
        if (isProduction && !first.viewer().isRoot()) {
            return TopPage.needsRoot();
        }
        ClusterMonitor monitor = first.monitor();
        List<ClusterMember> silent = monitor.findSilentMembers();
        PageRequest request = first.renewed();
        List<ClusterProblem> problems = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        JsonBuilder json = OverviewPage.render(request, problems);
        ClusterSnapshot cluster = monitor.current();
        silent.forEach(member -> problems.add(
                ClusterProblem.warning(ProblemKind.MEMBER_SILENT, Map.of("member", cluster.nameOf(member.id())))));
        monitor.statuses().forEach((id, status) -> {
            if (status.report().isEmpty()) {
                skipped.add("the disk, storage and settings of " + cluster.nameOf(id) + ", which runs etcd");
            }
        });
        if (!json.has("services")) {
            skipped.add("some services: reading the registry timed out");
        }
        if (!request.viewer().isRoot()) {
            skipped.add("the members' data, and services that this user may not read: the root role is required");
        } else if (cluster.members().size() > 1) {
            Optional<DataComparison.Result> data = request.text("quick").isEmpty() && silent.isEmpty()
                    ? request.sources().data().get(COMPARISON_WAIT)
                    : Optional.of(new DataComparison.Result(List.of(), List.of("the members' data"), 0));
            data.ifPresent(result -> problems.addAll(0, result.problems()));
            skipped.addAll(data.map(DataComparison.Result::skipped)
                    .orElse(List.of("the members' data: comparison still running")));
            json.with("isComparing", data.isEmpty());
        }
        if (isProduction) {
            skipped.add(ProductionRules.UNCHECKED);
        }
        long backupMillis = ClusterRules.lastBackupMillis(ClusterRules.currentReports(cluster, monitor.statuses()));
        if (backupMillis > 0) {
            json.with("backupAgeSeconds", Math.max(0, System.currentTimeMillis() - backupMillis) / 1000);
        }
        return json.with("problems", describeAll(problems, request, cluster, isProduction))
                .with("skipped", skipped)
                .with("memory", describeMemory(request, cluster));
    }

    /** Describes the problems, and adds those that only the role root may see. */
    private static List<JsonBuilder> describeAll(
            List<ClusterProblem> problems, PageRequest request, ClusterSnapshot cluster, boolean isProduction)
            throws InterruptedException {
        if (!request.viewer().isRoot()) {
            return problems.stream()
                    .map(problem -> describe(problem, Optional.empty()))
                    .toList();
        }
        CauseAnalysis analysis = new CauseAnalysis(
                request.sources().usage(),
                cluster,
                RegistryReader.prefixOf(request),
                !request.viewer().user().isEmpty());
        List<JsonBuilder> described = new ArrayList<>();
        problems.forEach(problem -> described.add(describe(problem, analysis.advise(problem))));
        if (cluster.auth().isEnabled()) {
            analysis.findDeniedCalls(isProduction ? Window.HOUR : Window.MINUTE)
                    .forEach(problem -> described.add(describe(problem, Optional.empty())));
        }
        List<Quota> quotas = request.sources().usage().quotas().stream()
                .map(TenantQuotas.QuotaUsage::quota)
                .toList();
        findOvercommitments(request, cluster, quotas)
                .forEach(problem -> described.add(describe(problem, Optional.empty())));
        if (isProduction) {
            ProductionRules.check(cluster, request.monitor().statuses(), quotas)
                    .forEach(finding -> described.add(new JsonBuilder()
                            .with("code", finding.code())
                            .with("isCritical", false)
                            .with("title", finding.title())
                            .with("step", finding.step())
                            .with("command", finding.command())));
        }
        return described;
    }

    /** The history does not count, because members shorten it when the space is needed. */
    private static List<ClusterProblem> findOvercommitments(
            PageRequest request, ClusterSnapshot cluster, List<Quota> quotas) throws InterruptedException {
        MemberContext member = request.member();
        MvccStore store = member.store();
        long storeBytes = ClusterRules.currentReports(cluster, request.monitor().statuses()).values().stream()
                .mapToLong(report -> report.storage().quota())
                .filter(quota -> quota > 0)
                .min()
                .orElse(0);
        long keyMemory = store.indexBytes()
                - store.deletedKeyBytes()
                + member.applied().leases().heapBytes();
        return Stream.of(
                        ClusterRules.findOvercommitment(
                                Quota.Limit.BYTES, quotas, store.usedBytes() - store.historyBytes(), storeBytes),
                        ClusterRules.findOvercommitment(
                                Quota.Limit.KEY_MEMORY,
                                quotas,
                                keyMemory,
                                member.limits().smallest().keyBytes()))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns the memory plan of this member, with its current use. */
    private static List<JsonBuilder> describeMemory(PageRequest request, ClusterSnapshot cluster) {
        String member = cluster.nameOf(request.member().memberId());
        return request.sources().heap().parts().stream()
                .map(part -> new JsonBuilder()
                        .with("process", member)
                        .with("part", part.name())
                        .with("usedBytes", part.usedBytes().getAsLong())
                        .with("limitBytes", part.limitBytes()))
                .toList();
    }

    private static JsonBuilder describe(ClusterProblem problem, Optional<CauseAnalysis.Advice> advice) {
        return new JsonBuilder()
                .with("code", problem.kind().code())
                .with("isCritical", problem.isCritical())
                .with("title", problem.fill(problem.kind().title()))
                .with("step", problem.fill(problem.kind().step()))
                .with("command", problem.command())
                .with("command", advice.flatMap(CauseAnalysis.Advice::command))
                .with("cause", advice.map(CauseAnalysis.Advice::cause));
    }

    /** Renders what a bug report needs. Keys are cut after their first segment, because the rest may be secret. */
    static JsonBuilder renderBundle(PageRequest request) throws InterruptedException {
        if (!request.viewer().isRoot()) {
            return TopPage.needsRoot();
        }
        ClusterSnapshot cluster = request.monitor().current();
        Map<String, JsonElement> reports = new TreeMap<>();
        request.monitor().statuses().forEach((id, status) -> {
            Optional<JsonElement> report = status.report().map(new Gson()::toJsonTree);
            reports.put(cluster.nameOf(id), report.orElse(JsonBuilder.toJson(status.version())));
        });
        UsageTable usage = TopPage.sumOfMembers(request, Window.HOUR).table();
        return new JsonBuilder()
                .with("member", cluster.nameOf(request.member().memberId()))
                .with("reports", reports)
                .with("users", TopPage.describe(usage.rows(Dimension.USER), Optional.empty()))
                .with(
                        "topPrefixes",
                        TopPage.describe(ClusterUsage.prefixes(usage, List.of(Dimension.TOP_PREFIX)), Optional.empty()))
                .with("metrics", request.sources().metrics().get())
                .with("threads", describeThreads());
    }

    private static String describeThreads() {
        StringBuilder text = new StringBuilder();
        for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 40)) {
            text.append('"').append(thread.getThreadName()).append("\" ");
            text.append(thread.getThreadState()).append('\n');
            for (StackTraceElement frame : thread.getStackTrace()) {
                text.append("\tat ").append(frame).append('\n');
            }
        }
        return text.toString();
    }
}
