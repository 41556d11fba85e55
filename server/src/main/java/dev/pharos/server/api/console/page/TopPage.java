package dev.pharos.server.api.console.page;

import com.google.common.collect.Lists;
import dev.pharos.formats.internal.Quota;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.lease.LeaseStore.LeaseCount;
import dev.pharos.kvstore.quota.TenantQuotas.QuotaUsage;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.server.diagnostics.ClusterSnapshot;
import dev.pharos.server.diagnostics.ClusterUsage;
import dev.pharos.server.diagnostics.KeyText;
import dev.pharos.server.observation.usage.TrafficMeter.Window;
import dev.pharos.server.observation.usage.Usage;
import dev.pharos.server.observation.usage.UsageTable;
import dev.pharos.server.observation.usage.UsageTable.Dimension;
import dev.pharos.server.observation.usage.UsageTable.Measure;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.value.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Who uses the cluster, and the quotas that limit it. These pages name all users, so they are for the role root. */
final class TopPage {
    private static final int MAX_ROWS = 100;
    private static final int MAX_LEASES = 200;

    private TopPage() {}

    static JsonBuilder render(PageRequest request) throws InterruptedException {
        if (!request.viewer().isRoot()) {
            return needsRoot();
        }
        Window window =
                choose(request, "window", Window.values(), Window::label).orElse(Window.MINUTE);
        Optional<Measure> sort = choose(request, "sort", Measure.values(), Measure::label);
        ClusterSnapshot cluster = request.monitor().current();
        ClusterUsage.Sum sum = request.sources().usage().withStore(sumOfMembers(request, window));
        return renderQuotas(request)
                .with("window", window.label())
                .with("missingMembers", Lists.transform(sum.missing(), member -> cluster.nameOf(member.id())))
                .with("isCounting", sum.isCounting())
                .with("users", describe(sum.table().rows(Dimension.USER), sort))
                .with("addresses", describe(sum.table().rows(Dimension.ADDRESS), sort))
                .with(
                        "prefixes",
                        describe(
                                ClusterUsage.prefixes(sum.table(), List.of(Dimension.TOP_PREFIX, Dimension.PART)),
                                sort));
    }

    static JsonBuilder needsRoot() {
        return new JsonBuilder().with("needsRoot", true);
    }

    static ClusterUsage.Sum sumOfMembers(PageRequest request, Window window) {
        return request.sources().usage().sumOfMembers(window, request.monitor().current());
    }

    private static <T> Optional<T> choose(PageRequest request, String name, T[] values, Function<T, String> label) {
        String text = request.text(name);
        Optional<T> chosen = Arrays.stream(values)
                .filter(value -> label.apply(value).equals(text))
                .findAny();
        if (chosen.isEmpty() && !text.isEmpty()) {
            String all = Arrays.stream(values).map(label).collect(Collectors.joining(", "));
            throw new PageException(400, name + " must be one of " + all + ", not \"" + text + "\"");
        }
        return chosen;
    }

    /** @param sort empty for the shares of all measures together */
    static List<JsonBuilder> describe(Map<String, Usage> rows, Optional<Measure> sort) {
        ToDoubleFunction<Usage> share = Usage.weightAmong(rows.values());
        ToDoubleFunction<Usage> weight = sort.isEmpty()
                ? share
                : row -> (double) row.get(sort.get()) + share.applyAsDouble(row) / Measure.values().length;
        // Of equal rows, the one with the shorter name comes first: a prefix before its only sub-prefix.
        return UsageTable.sorted(new TreeMap<>(rows), weight).stream()
                .filter(row -> Arrays.stream(row.getValue().toArray()).anyMatch(sum -> sum > 0))
                .limit(MAX_ROWS)
                .map(row -> {
                    JsonBuilder json = new JsonBuilder().with("name", row.getKey());
                    for (Measure measure : Measure.values()) {
                        json.with(measure.label(), Math.max(0, row.getValue().get(measure)));
                    }
                    return json;
                })
                .toList();
    }

    static JsonBuilder renderQuotas(PageRequest request) {
        if (!request.viewer().isRoot()) {
            return needsRoot();
        }
        AuthState auth = request.member().auth();
        Tenant owner = request.text("user").isEmpty()
                ? new Tenant(Tenant.Kind.ADDRESS, request.text("address"))
                : new Tenant(Tenant.Kind.USER, request.text("user"));
        LeaseStore leases = request.member().applied().leases();
        long unused = leases.countsByOwner().stream()
                .filter(count -> count.owner().equals(owner))
                .mapToLong(LeaseCount::withoutKeys)
                .sum();
        return new JsonBuilder()
                .with("unusedLeaseCount", unused)
                .with("unusedLeases", Lists.transform(leases.withoutKeysOf(owner, MAX_LEASES), Long::toHexString))
                .with(
                        "quotas",
                        Lists.transform(request.sources().usage().quotas(), standing -> describe(standing, auth)));
    }

    private static JsonBuilder describe(QuotaUsage standing, AuthState auth) {
        Quota quota = standing.quota();
        return new JsonBuilder()
                .with("kind", quota.subject().kind().label())
                .with("name", KeyText.encode(quota.subject().name()))
                .with("limits", quota.toJson())
                .with("used", new Quota(quota.subject(), standing.used()).toJson())
                .with("warning", findWarning(quota, auth));
    }

    private static Optional<String> findWarning(Quota quota, AuthState auth) {
        String name = quota.subject().name().toUtf8();
        boolean limitsStore = quota.limitsStore();
        return Optional.ofNullable(
                switch (quota.subject().kind()) {
                    case PREFIX -> name.endsWith("*") ? "the * is part of the prefix, not a wildcard" : null;
                    case ADDRESS -> auth.isEnabled() ? "no effect: authentication is enabled; limit the user" : null;
                    case USER -> {
                        if (!auth.isEnabled() || (auth.findUser(name).isEmpty() && !auth.isApplication(name))) {
                            yield auth.isEnabled()
                                    ? "no effect: no such user"
                                    : "no effect: authentication is disabled";
                        }
                        if (!auth.ownerName(name).equals(name)) {
                            yield "no effect: this user has the quota of " + auth.ownerName(name);
                        }
                        yield limitsStore && auth.permissionsOf(name).allows(Access.WRITE, KeyRange.all())
                                ? "this user may write all keys, so every key counts toward the quota"
                                : null;
                    }
                });
    }
}
