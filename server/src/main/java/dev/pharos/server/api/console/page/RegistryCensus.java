package dev.pharos.server.api.console.page;

import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.server.diagnostics.ServiceJournal;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Counts the instances of a registry by service and status, for the metrics. It reads only the services whose keys
 * have changed since the last count. Not thread-safe.
 */
public final class RegistryCensus {
    /** These bound the metrics page, whatever services write. */
    public static final int MAX_NAME_CHARS = 128;

    private static final int MAX_SERVICES = 2000;
    private static final int MAX_SITES = 8;
    private static final int MAX_VISITS = 10 * MAX_SERVICES;

    /** Services that are not read within this time keep their old numbers until the next count. */
    private static final Duration TIME_LIMIT = Duration.ofSeconds(3);

    private static final Viewer SERVER = new Viewer("", Optional.empty(), 0);

    private final DiscoveryKeys layout;
    private final ServiceJournal journal;
    private final Map<String, Service> services = new HashMap<>();

    /** How many instances of other sites can take the calls of a service that is expected there. */
    private final Map<String, Integer> elsewhere = new HashMap<>();

    /** The counts of the registries that links copy, by site. */
    private final Map<String, RegistryCensus> copies = new HashMap<>();

    /**
     * The instances of a service.
     *
     * @param version of its keys
     */
    public record Service(Map<String, Integer> byStatus, int available, Version version) {}

    /** A deletion lowers the number of keys, and any other change raises the revision. */
    record Version(long keys, long revision) {}

    public RegistryCensus(DiscoveryKeys layout, ServiceJournal journal) {
        this.journal = journal;
        this.layout = layout;
    }

    public String root() {
        return layout.root();
    }

    /** Returns the services by name, including those that have lost their last instance and are not retired. */
    public Map<String, Service> count(ReadView view) {
        Set<String> names = findNames(view);
        countElsewhere(names, view);
        return countOwn(names, view);
    }

    private Set<String> findNames(ReadView view) {
        Set<String> names = new HashSet<>();
        RegistryReader registry =
                new RegistryReader(new KeyReader(view, view.revision(), SERVER, TIME_LIMIT), layout.root());
        KeyRange rest = KeyRange.prefix(Bytes.fromUtf8(layout.rootPrefix()));
        for (int visits = 0; visits < MAX_VISITS && names.size() < MAX_SERVICES; visits++) {
            IndexCursor next = view.cursor(rest);
            if (!next.nextLive()) {
                break;
            }
            Optional<String> name = registry.serviceOf(next.key());
            name.filter(service -> service.length() <= MAX_NAME_CHARS).ifPresent(names::add);
            Bytes end = name.map(service -> rangeOf(service).rangeEnd())
                    .orElse(next.key().successor());
            rest = KeyRange.from(end, rest.rangeEnd());
        }
        journal.namesIn(layout).stream()
                .filter(name -> !names.contains(name) && journal.isExpected(layout, name, view.revision()))
                .limit(MAX_SERVICES - (long) names.size())
                .toList()
                .forEach(names::add);
        return names;
    }

    private Map<String, Service> countOwn(Set<String> names, ReadView view) {
        KeyReader keys = new KeyReader(view, view.revision(), SERVER, TIME_LIMIT);
        // The largest services come last, so that only they keep their old numbers if the time is up.
        new RegistryReader(keys, layout.root()).sortedBySize(names).forEach(name -> update(name, view, keys));
        services.keySet().retainAll(names);
        return Map.copyOf(services);
    }

    /** Returns the available instances in all sites that may get a service's calls, as of the last {@link #count}. */
    public Map<String, Integer> reachable() {
        Map<String, Integer> reachable = new HashMap<>();
        services.forEach((name, service) -> reachable.put(name, service.available()));
        elsewhere.forEach((name, available) -> reachable.merge(name, available, Integer::sum));
        return reachable;
    }

    private void countElsewhere(Set<String> names, ReadView view) {
        KeyReader keys = new KeyReader(view, view.revision(), SERVER, TIME_LIMIT);
        SiteReader sites = new SiteReader(keys, new RegistryReader(keys, layout.root()));
        Map<String, Map<String, Service>> bySite = new HashMap<>();
        sites.links().stream()
                .filter(link -> link.isUsable() && link.prefix().equals(layout.rootPrefix()))
                .limit(MAX_SITES)
                .map(SiteLink::site)
                .forEach(site -> {
                    RegistryCensus copy = copies.computeIfAbsent(
                            site, first -> new RegistryCensus(new SiteKeys(site).copyOf(layout), journal));
                    bySite.put(site, copy.countOwn(copy.findNames(view), view));
                });
        copies.keySet().retainAll(bySite.keySet());
        elsewhere.clear();
        for (String name : sites.links().isEmpty() ? Set.<String>of() : names) {
            List<String> others = sites.policyOf(name).order().stream()
                    .filter(site -> !site.equals(SiteShare.LOCAL))
                    .toList();
            int available = others.stream()
                    .flatMap(site -> Stream.ofNullable(
                            bySite.getOrDefault(site, Map.of()).get(name)))
                    .mapToInt(Service::available)
                    .sum();
            if (available > 0
                    || others.stream()
                            .anyMatch(
                                    site -> journal.isExpectedIn(new SiteKeys(site), layout, name, view.revision()))) {
                elsewhere.put(name, available);
            }
        }
    }

    private KeyRange rangeOf(String service) {
        return KeyRange.prefix(Bytes.fromUtf8(layout.servicePrefix(service)));
    }

    private void update(String name, ReadView view, KeyReader keys) {
        long newest = 0;
        for (IndexCursor entry = view.cursor(rangeOf(name)); entry.nextLive(); ) {
            newest = Math.max(newest, entry.modifiedRevision());
        }
        Version version = new Version(view.count(rangeOf(name)), newest);
        Service before = services.get(name);
        Service now = before != null && before.version().equals(version) ? before : read(name, keys, version);
        now = keys.isOutOfTime() ? before : now;
        if (now != null && (!now.byStatus().isEmpty() || journal.isExpected(layout, name, view.revision()))) {
            services.put(name, now);
        } else {
            services.remove(name);
        }
    }

    private Service read(String name, KeyReader keys, Version version) {
        Map<String, Integer> byStatus = new HashMap<>();
        int[] available = {0};
        new RegistryReader(keys, layout.root()).forEachInstance(name, instance -> {
            byStatus.merge(instance.status(), 1, Integer::sum);
            available[0] += instance.takesCalls() ? 1 : 0;
            return true;
        });
        return new Service(byStatus, available[0], version);
    }

    /** Returns the links from other sites. */
    public static List<SiteLink> links(ReadView view) {
        return SiteReader.readLinks(new KeyReader(view, view.revision(), SERVER, TIME_LIMIT));
    }
}
