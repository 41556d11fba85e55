package dev.pharos.server.api.console.page;

import com.google.common.collect.Lists;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.diagnostics.ClusterMonitor.MemberStatus;
import dev.pharos.server.diagnostics.ClusterProblem;
import dev.pharos.server.diagnostics.ClusterRules;
import dev.pharos.server.diagnostics.ClusterSnapshot;
import dev.pharos.server.diagnostics.MemberReport;
import dev.pharos.server.diagnostics.ProblemKind;
import dev.pharos.server.diagnostics.ServiceJournal;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The first page: what is wrong, the members with their traffic, and the last changes of the cluster. */
final class OverviewPage {
    private static final int MAX_SERVICE_PROBLEMS = 10;
    private static final int MAX_EVENTS = 10;

    private final PageRequest request;
    private final SitesPage sites;
    private final List<ClusterProblem> problems;
    private final JsonBuilder json = new JsonBuilder();

    private OverviewPage(PageRequest request, List<ClusterProblem> problems) {
        this.problems = problems;
        this.request = request;
        this.sites = new SitesPage(request);
    }

    /** The browser translates the texts of problems before it fills in their details. */
    static JsonBuilder render(PageRequest request) throws InterruptedException {
        List<ClusterProblem> problems = new ArrayList<>();
        JsonBuilder json = render(request, problems);
        return json.with("problems", Lists.transform(problems, OverviewPage::describe));
    }

    /** Renders everything except the problems, which it adds to a list. */
    static JsonBuilder render(PageRequest request, List<ClusterProblem> problems) throws InterruptedException {
        // Reports are about the present only.
        Map<Long, MemberStatus> statuses =
                request.isPast() ? Map.of() : request.monitor().statuses();
        OverviewPage page = new OverviewPage(request, problems);
        request.cluster().ifPresent(cluster -> page.addCluster(cluster, statuses));
        page.addServices();
        page.addVanishedServices();
        page.problems.addAll(HaproxyPage.problems(request));
        page.problems.addAll(page.sites.linkProblems());
        page.problems.sort(Comparator.comparing(problem -> !problem.isCritical()));
        long oldestRevision = Math.max(2, request.member().store().compactRevision());
        return page.json
                .with("keys", request.keys().count(KeyRange.all()))
                .with("oldestTime", request.timeOf(oldestRevision))
                .with("events", page.events());
    }

    private void addCluster(ClusterSnapshot cluster, Map<Long, MemberStatus> statuses) {
        problems.addAll(ClusterRules.findProblems(cluster, statuses));
        Map<Long, MemberReport> reports = ClusterRules.currentReports(cluster, statuses);
        List<JsonBuilder> members = new ArrayList<>();
        for (ClusterMember member : cluster.members().stream()
                .sorted(Comparator.comparing(ClusterMember::name))
                .toList()) {
            Optional<MemberStatus> status = Optional.ofNullable(statuses.get(member.id()));
            Optional<MemberReport> report = Optional.ofNullable(reports.get(member.id()));
            members.add(describe(member, cluster)
                    .with("version", status.map(MemberStatus::version))
                    .with("traffic", status.flatMap(OverviewPage::traffic))
                    .with("lag", report.map(current -> ClusterRules.lag(current, reports)))
                    .with("storage", report.map(current -> describe(current.storage())))
                    .with(
                            "certificates",
                            report.map(current -> Lists.transform(current.certificates(), OverviewPage::describe))));
        }
        json.with("members", members).with("toleratedFailures", cluster.toleratedFailures());
    }

    private JsonBuilder describe(ClusterMember member, ClusterSnapshot cluster) {
        String follower = member.isLearner() ? "learner" : "follower";
        return new JsonBuilder()
                .with("id", member.hexId())
                .with("name", cluster.nameOf(member.id()))
                .with("clientUrls", member.clientUrls())
                .with("role", member.id() == cluster.leader() ? "leader" : follower)
                .with("isReachable", !cluster.unreachable().contains(member.id()))
                .with("isSelf", member.id() == request.member().memberId());
    }

    private static JsonBuilder describe(MemberReport.Storage storage) {
        return new JsonBuilder()
                .with("size", storage.size())
                .with("sizeInUse", storage.sizeInUse())
                .with("quota", storage.quota())
                .with("diskFree", storage.diskFree());
    }

    private static JsonBuilder describe(MemberReport.Certificate certificate) {
        return new JsonBuilder()
                .with("use", certificate.use())
                .with("subject", certificate.subject())
                .with("expires", certificate.expiresMillis());
    }

    private static JsonBuilder describe(ClusterProblem problem) {
        return new JsonBuilder()
                .with("code", problem.kind().code())
                .with("isCritical", problem.isCritical())
                .with("title", problem.kind().title())
                .with("step", problem.kind().step())
                .with("command", problem.command())
                .with("details", problem.details());
    }

    /** The times of the samples are converted to this member's clock, in seconds. */
    private static Optional<List<List<Number>>> traffic(MemberStatus status) {
        return status.report()
                .map(report -> report.traffic().stream()
                        .map(sample -> List.<Number>of(
                                (sample.timeMillis() + status.receivedMillis() - report.timeMillis()) / 1000,
                                sample.requestsPerSecond(),
                                sample.medianMicros(),
                                sample.p99Micros()))
                        .toList());
    }

    private void addServices() {
        ServiceTally tally = new ServiceTally();
        Set<String> truncated = new RegistryReader(request).forEachInstanceOfAll(instance -> {
            tally.add(instance);
            return true;
        });
        boolean isOutOfTime = request.keys().isOutOfTime();
        if (!isOutOfTime) {
            tally.endService();
        }
        tally.unavailable.stream()
                .filter(service -> !truncated.contains(service))
                .forEach(service -> problems.add(
                        new ClusterProblem(ProblemKind.SERVICE_UNAVAILABLE, true, Map.of("service", service))));
        if (!isOutOfTime && truncated.isEmpty()) {
            json.with("services", tally.services)
                    .with("instances", tally.instances)
                    .with("available", tally.available);
        }
    }

    /** A service without instances has no keys, so only the journal knows it. It may have been stopped on purpose. */
    private void addVanishedServices() {
        RegistryReader registry = new RegistryReader(request);
        ServiceJournal journal = request.journal();
        Set<String> vanished = journal.namesIn(registry.layout()).stream()
                .takeWhile(service -> !request.keys().isOutOfTime())
                .filter(service -> request.viewer().may(Access.READ, registry.rangeOf(service, KeyType.INSTANCE))
                        && !registry.hasInstances(service)
                        && journal.isExpected(
                                registry.layout(), service, request.keys().revision()))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        problems.addAll(sites.serviceProblems(vanished, MAX_SERVICE_PROBLEMS));
        vanished.stream()
                .filter(service -> !sites.covers(service) && !request.isFull())
                .limit(MAX_SERVICE_PROBLEMS)
                .forEach(service -> problems.add(ClusterProblem.warning(
                        ProblemKind.SERVICE_VANISHED, Map.of("service", request.counted(service)))));
    }

    /** Counts instances, which arrive service by service, and collects the services without an available instance. */
    private final class ServiceTally {
        String service = "";
        boolean isCallable = true;
        int services;
        int instances;
        int available;
        final List<String> unavailable = new ArrayList<>();

        void add(RegistryReader.Instance instance) {
            if (!instance.service().equals(service)) {
                endService();
                service = instance.service();
                isCallable = false;
                services++;
            }
            instances++;
            available += instance.takesCalls() ? 1 : 0;
            isCallable |= instance.takesCalls();
        }

        void endService() {
            if (!isCallable
                    && !sites.covers(service)
                    && unavailable.size() < MAX_SERVICE_PROBLEMS
                    && !request.isFull()) {
                unavailable.add(request.counted(service));
            }
        }
    }

    /** Returns the last changes of the leader and of the members' reachability, newest first. */
    private List<JsonBuilder> events() {
        List<ClusterSnapshot> history = request.clusterHistory();
        List<JsonBuilder> events = new ArrayList<>();
        for (int i = history.size() - 1; i > 0 && events.size() < MAX_EVENTS; i--) {
            ClusterSnapshot before = history.get(i - 1);
            ClusterSnapshot after = history.get(i);
            if (after.leader() != before.leader()) {
                events.add(
                        after.leader() == 0
                                ? event("leader-lost", after, before.leader())
                                : event("leader-elected", after, after.leader()));
            }
            for (ClusterMember member : after.members()) {
                boolean isUnreachable = after.unreachable().contains(member.id());
                if (isUnreachable != before.unreachable().contains(member.id())) {
                    events.add(event(isUnreachable ? "member-unreachable" : "member-reachable", after, member.id()));
                }
            }
        }
        return events;
    }

    private static JsonBuilder event(String code, ClusterSnapshot cluster, long member) {
        return new JsonBuilder()
                .with("code", code)
                .with("time", cluster.sinceMillis())
                .with("member", cluster.nameOf(member));
    }
}
