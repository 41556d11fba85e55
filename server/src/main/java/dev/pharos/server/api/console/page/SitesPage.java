package dev.pharos.server.api.console.page;

import com.google.common.collect.Lists;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.diagnostics.ClusterProblem;
import dev.pharos.server.diagnostics.ProblemKind;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The links from other sites, and the steady-state distribution of the calls of services with failover. */
final class SitesPage {
    private static final int MAX_SERVICES = 500;

    private final PageRequest request;
    private final RegistryReader local;
    private final SiteReader sites;

    SitesPage(PageRequest request) {
        this.request = request;
        this.local = new RegistryReader(request);
        this.sites = new SiteReader(request.keys(), local);
    }

    /** Returns the links that don't work. A link that is making its first copy is not a problem. */
    List<ClusterProblem> linkProblems() {
        return sites.links().stream()
                .filter(link -> link.state() != SiteLink.State.CURRENT
                        && !link.problem().isEmpty())
                .map(link -> ClusterProblem.warning(
                        ProblemKind.LINK_STALE,
                        Map.of("site", link.site(), "prefix", link.prefix(), "state", link.describe(moment()))))
                .toList();
    }

    /** Returns whether {@link #serviceProblems} covers a service: it uses other sites, and the viewer may read them. */
    boolean covers(String service) {
        return sites.policyOf(service).usesOtherSites() && mayReadCopies(service);
    }

    /**
     * Finds the problems of services that use other sites, from the point of view of their callers.
     *
     * @param vanished the services that have lost their last instance in this site, and are not retired
     */
    List<ClusterProblem> serviceProblems(Set<String> vanished, int limit) {
        List<ClusterProblem> critical = new ArrayList<>();
        List<ClusterProblem> warnings = new ArrayList<>();
        Optional<Bytes> unused = forEachService(service -> {
            if (covers(service)) {
                findProblem(service, sites.sharesOf(service), vanished.contains(service) || local.hasInstances(service))
                        .filter(problem ->
                                !request.keys().isOutOfTime() && (problem.isCritical() || warnings.size() < limit))
                        .ifPresent(problem -> (problem.isCritical() ? critical : warnings).add(problem));
            }
            return critical.size() < limit;
        });
        critical.addAll(warnings);
        return critical;
    }

    private Stream<SiteKeys> otherSitesOf(String service) {
        return sites.policyOf(service).order().stream()
                .filter(site -> !site.equals(SiteShare.LOCAL))
                .map(SiteKeys::new);
    }

    /** Settings may precede or outlive a service, so it counts only if it has had instances since its retirement. */
    private boolean belongsElsewhere(String service) {
        return otherSitesOf(service)
                .anyMatch(site -> new RegistryReader(
                                        request.keys(),
                                        site.copyOf(local.layout()).root())
                                .hasInstances(service)
                        || request.journal()
                                .isExpectedIn(
                                        site,
                                        local.layout(),
                                        service,
                                        request.keys().revision()));
    }

    private boolean mayReadCopies(String service) {
        return otherSitesOf(service)
                .flatMap(site ->
                        Stream.of(site.linkPrefix(), site.copyOf(local.layout()).servicePrefix(service)))
                .allMatch(prefix -> request.viewer().may(Access.READ, KeyRange.prefix(Bytes.fromUtf8(prefix))));
    }

    private Optional<ClusterProblem> findProblem(String service, List<SiteShare> shares, boolean isLocalService) {
        SiteShare ownSite = shares.stream()
                .filter(share -> share.site().equals(SiteShare.LOCAL))
                .findFirst()
                .orElseThrow();
        String serving = shares.stream()
                .filter(share -> share.share() > 0)
                .map(SiteShare::site)
                .collect(Collectors.joining(", "));
        if (ownSite.share() > 0) {
            return Optional.of(ownSite)
                    .filter(SiteShare::isDrained)
                    .map(drained -> ClusterProblem.warning(
                            ProblemKind.DRAINED_SITE_SERVES, Map.of("service", request.counted(service))));
        }
        if (serving.isEmpty()) {
            return isLocalService || belongsElsewhere(service)
                    ? Optional.of(new ClusterProblem(
                            ProblemKind.SERVICE_IN_NO_SITE, true, Map.of("service", request.counted(service))))
                    : Optional.empty();
        }
        return isLocalService && ownSite.available() == 0 && !ownSite.isDrained()
                ? Optional.of(ClusterProblem.warning(
                        ProblemKind.SERVICE_IN_OTHER_SITE,
                        Map.of("service", request.counted(service), "sites", serving)))
                : Optional.empty();
    }

    /** Visits the services that have settings, and returns the key at which it had to stop. */
    private Optional<Bytes> forEachService(Predicate<String> visitor) {
        return request.keys()
                .walk(
                        local.rangeOf(""),
                        entry -> !request.isFull()
                                && local.parse(entry.key(), KeyType.SETTINGS)
                                        .map(key -> visitor.test(key.service()))
                                        .orElse(true));
    }

    private Instant moment() {
        return Instant.ofEpochMilli(request.moment().orElseGet(System::currentTimeMillis));
    }

    static JsonBuilder render(PageRequest request) {
        return new SitesPage(request).render();
    }

    private JsonBuilder render() {
        List<JsonBuilder> services = new ArrayList<>();
        Optional<Bytes> stop = forEachService(service -> {
            describe(service).ifPresent(services::add);
            return services.size() < MAX_SERVICES;
        });
        return new JsonBuilder()
                .with("links", Lists.transform(sites.links(), link -> DiscoveryJsonCodec.toJson(link, moment())))
                .with("services", services)
                .with("isIncomplete", stop.isPresent() || request.keys().isOutOfTime());
    }

    private Optional<JsonBuilder> describe(String service) {
        return Optional.of(sites.policyOf(service))
                .filter(policy -> policy.isExported() || policy.usesOtherSites())
                .map(policy -> new JsonBuilder()
                        .with("name", request.counted(service))
                        .with("isExported", policy.isExported())
                        .with("sites", Lists.transform(sites.sharesOf(service), DiscoveryJsonCodec::toJson)));
    }
}
