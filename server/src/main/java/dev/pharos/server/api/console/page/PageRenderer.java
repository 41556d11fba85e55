package dev.pharos.server.api.console.page;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.runtime.budget.HeapBudget;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.diagnostics.ClusterMonitor;
import dev.pharos.server.diagnostics.ClusterProblem;
import dev.pharos.server.diagnostics.ClusterRules;
import dev.pharos.server.diagnostics.ClusterSnapshot;
import dev.pharos.server.diagnostics.ClusterUsage;
import dev.pharos.server.diagnostics.DataComparison;
import dev.pharos.server.diagnostics.ServiceEventRecorder;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Renders the data of the console's pages by their names. Thread-safe; rendering blocks. */
public final class PageRenderer {
    /** The parameters of all pages. Others are ignored. */
    public static final Set<String> PARAMETERS = Set.of(
            ("revision time registry filter service port prefix from key version text values lease proxy generation"
                            + " user address window sort quick production exact only after application name")
                    .split(" "));

    /** The page that is requested with a POST, and the parameter in which it gets the body. */
    public static final String POSTED_PAGE = "config-plan";

    public static final String BODY = "body";

    /** Pages that scan every key stop after this time, and are marked as incomplete. */
    private static final Duration TIME_LIMIT = Duration.ofSeconds(2);

    private static final Map<String, Page> PAGES = Map.ofEntries(
            Map.entry("overview", OverviewPage::render),
            Map.entry("services", ServicesPage::render),
            Map.entry("sites", SitesPage::render),
            Map.entry("coordination", CoordinationPage::render),
            Map.entry("keys", KeysPage::render),
            Map.entry("moment", request -> new JsonBuilder()),
            Map.entry("config", ConfigPage::render),
            Map.entry(POSTED_PAGE, ConfigPage::plan),
            Map.entry("undo", UndoPage::render),
            Map.entry("times", UndoPage::renderTimes),
            Map.entry("leases", LeasesPage::render),
            Map.entry("haproxy", HaproxyPage::render),
            Map.entry("access", AccessPage::render),
            Map.entry("search", KeySearch::render),
            Map.entry("top", TopPage::render),
            Map.entry("quotas", TopPage::renderQuotas),
            Map.entry("doctor", DoctorPage::render),
            Map.entry("bundle", DoctorPage::renderBundle));

    /** Prometheus waits for ten seconds by default. */
    private static final Duration PROMETHEUS_TIME_LIMIT = Duration.ofSeconds(5);

    /** These are too expensive to be repeated for every change. */
    public static final Set<String> NOT_STREAMED = Set.of("search", "undo", "times", "doctor", "bundle");

    private interface Page {
        JsonBuilder render(PageRequest request) throws InterruptedException;
    }

    /** Where the pages get their data. */
    public record Sources(
            MemberContext member,
            ClusterMonitor cluster,
            ServiceEventRecorder events,
            LeaseExpiries leases,
            ClusterUsage usage,
            DataComparison data,
            Supplier<String> metrics,
            HeapBudget heap) {}

    /** The data of a page, and the revision that they show. */
    public record Rendered(JsonBuilder data, long revision) {}

    private final Sources sources;
    private final FairBudget memory;

    /**
     * Creates a renderer for the pages of one member.
     *
     * @param memory is charged for what pages decode and build
     */
    public PageRenderer(Sources sources, FairBudget memory) {
        this.memory = memory;
        this.sources = sources;
    }

    /**
     * Renders a page.
     *
     * @throws PageException if there is no such page, or the parameters are invalid
     */
    public Rendered render(String name, Map<String, String> parameters, Viewer viewer) throws InterruptedException {
        Page page = PAGES.get(name);
        if (page == null) {
            throw new PageException(
                    404, "unknown page; valid pages are " + String.join(", ", new TreeSet<>(PAGES.keySet())));
        }
        try (Account account = accountOf(viewer)) {
            return render(page, new PageRequest(sources, parameters, viewer, account, TIME_LIMIT));
        }
    }

    /** Browsers share renderings, so all anonymous viewers are one tenant. */
    private Account accountOf(Viewer viewer) {
        return memory.open(viewer.user().isEmpty() ? Tenant.SERVER : new Tenant(Tenant.Kind.USER, viewer.user()));
    }

    private static Rendered render(Page page, PageRequest request) throws InterruptedException {
        JsonBuilder data = page.render(request);
        if (request.isPast()) {
            data.with(
                    "past",
                    new JsonBuilder()
                            .with("revision", request.keys().revision())
                            .with("time", request.moment()));
        }
        return new Rendered(data, request.keys().revision());
    }

    /** Renders what the frame of every page shows: the range of revisions, and the health of the cluster. */
    public JsonBuilder status() throws InterruptedException {
        Map<Long, ClusterMonitor.MemberStatus> statuses = sources.cluster().statuses();
        ClusterSnapshot cluster = sources.cluster().current();
        ReadView view = sources.member().store().view();
        List<ClusterProblem> problems = ClusterRules.findProblems(cluster, statuses);
        return new JsonBuilder()
                .with("time", System.currentTimeMillis())
                .with("member", cluster.nameOf(sources.member().memberId()))
                .with("otherUrls", otherUrls(cluster))
                .with("revision", view.revision())
                .with("oldestRevision", Math.max(1, view.compactRevision()))
                .with("hasLeader", cluster.leader() != 0)
                .with("problems", problems.size())
                .with("isCritical", problems.stream().anyMatch(ClusterProblem::isCritical));
    }

    /** A member that reaches no peer may itself be partitioned, so it then lists all peers. */
    private List<String> otherUrls(ClusterSnapshot cluster) {
        List<ClusterMember> others = cluster.members().stream()
                .filter(member -> member.id() != sources.member().memberId())
                .toList();
        boolean isAlone =
                others.stream().allMatch(member -> cluster.unreachable().contains(member.id()));
        return others.stream()
                .filter(member -> isAlone || !cluster.unreachable().contains(member.id()))
                .flatMap(member -> member.clientUrls().stream().limit(1))
                .toList();
    }

    /**
     * Renders the targets for Prometheus' HTTP discovery. The caller makes sure that the store is current.
     *
     * @throws PageException if the response would be incomplete
     */
    public String prometheusTargets(Map<String, String> parameters, Viewer viewer, long maxChars) {
        try (Account account = accountOf(viewer)) {
            return PrometheusTargets.render(
                    new PageRequest(sources, parameters, viewer, account, PROMETHEUS_TIME_LIMIT), maxChars);
        }
    }

    /** A request of the console that can't be served. The message is for the user. */
    public static final class PageException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final int status;

        /** @param status the HTTP status of the response */
        public PageException(int status, String message) {
            super(message, null, false, false);
            this.status = status;
        }

        public static PageException outOfMemory() {
            return new PageException(503, "not enough memory for this response; try again");
        }

        public CompleteHttpResponse toResponse() {
            String body = new JsonBuilder().with("error", String.valueOf(getMessage())) + "\n";
            CompleteHttpResponse response = CompleteHttpResponse.json(status, body);
            return status == 401 ? response.with("WWW-Authenticate", "Bearer") : response;
        }

        public int status() {
            return status;
        }
    }
}
