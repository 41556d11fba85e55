package dev.pharos.agent.dns;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.common.collect.Lists;
import dev.pharos.agent.dns.ServiceIndex.Instance;
import dev.pharos.agent.dns.ServiceIndex.Service;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.formats.registry.SiteShare;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.PTRRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SRVRecord;
import org.xbill.DNS.Type;

/**
 * Serves the registered services under Consul-style names. A name may have a site in front of the domain, which
 * disables failover.
 *
 * <pre>
 *   [FILTER.]SERVICE.service        the instances that take calls; a filter is a tag, a zone or a version
 *   _SERVICE._PORT[.service]        the same (RFC 2782); the second label is tcp, udp, a port's name or a filter
 *   why.[FILTER.]SERVICE.service    TXT: all instances, and why they are excluded
 *   NODE.node                       the addresses of the instances on a machine
 *   HEX.addr                        an address; the target of SRV records
 * </pre>
 *
 * @param ownChecks returns why this machine's checks exclude an instance, or an empty string
 */
public record ServiceZone(
        Name origin, SiteIndexes sites, DnsOptions options, Function<ServiceInstance, String> ownChecks)
        implements DnsZone {
    private static final String SERVICE = "service";
    private static final Set<String> KINDS = Set.of(SERVICE, "node", "addr");
    private static final Pattern HEX_ADDRESS = Pattern.compile("\\p{XDigit}{8}|\\p{XDigit}{32}");

    /** Limits the searches for one query, if services are followed on demand. */
    private static final int MAX_SERVICE_LABELS = 6;

    private static final Duration FREQUENT_SEARCH = Duration.ofSeconds(1);
    private static final Duration RARE_SEARCH = Duration.ofMinutes(1);

    /**
     * The site that a query is about.
     *
     * @param name empty if the query names none, and may be answered with the instances of others
     * @param addressDomain the domain of the targets of its SRV records
     */
    private record Site(String name, ServiceIndex index, String addressDomain) {
        Optional<Service> find(String label) {
            return index.find(label).map(service -> name.isEmpty() ? service : service.withoutFailover());
        }
    }

    /** A query for instances. A port name selects the port if an instance has it, and is otherwise a filter. */
    private record Selection(Service service, List<String> filter, String portOrFilter) {}

    @Override
    public Answer lookUp(Name name, int type) {
        List<String> labels = DnsRecords.labelsBefore(name, origin);
        Site site = takeSite(labels);
        Duration age = site.index().age();
        String kind = !labels.isEmpty() && KINDS.contains(last(labels)) ? labels.remove(labels.size() - 1) : "";
        boolean hasUnderscores = labels.size() <= 2 && labels.stream().allMatch(label -> label.startsWith("_"));
        // A resolver that asks label by label stops at NXDOMAIN (RFC 8020), so intermediate names must exist.
        if (labels.isEmpty() || (hasUnderscores && labels.size() == 1)) {
            return Answer.of(List.of(), age);
        }
        Optional<Answer> answer = switch (kind.isEmpty() && hasUnderscores ? SERVICE : kind) {
            case SERVICE ->
                site.index().followed().isOnDemand()
                        ? Optional.of(loadService(name, type, labels, site))
                        : lookUpService(name, type, labels, site, age);
            case "node" -> lookUpNode(name, type, String.join(".", labels), site.index());
            case "addr" -> lookUpAddress(name, type, String.join(".", labels));
            default -> Optional.empty();
        };
        if (answer.isEmpty() && kind.equals(SERVICE) && site.index().isSuffix(String.join(".", labels))) {
            return Answer.of(List.of(), age);
        }
        return answer.orElseGet(() -> Answer.noSuchName(age));
    }

    /** Removes the last label if it names a site. */
    private Site takeSite(List<String> labels) {
        String label = labels.isEmpty() ? "" : last(labels);
        Optional<ServiceIndex> named = label.equals(sites.name()) ? Optional.of(sites.local()) : sites.imported(label);
        if (named.isEmpty()) {
            return new Site("", sites.local(), "addr." + sites.name() + "." + origin);
        }
        labels.remove(labels.size() - 1);
        return new Site(label, named.get(), "addr." + label + "." + origin);
    }

    private static String last(List<String> labels) {
        return labels.get(labels.size() - 1);
    }

    /** The registry knows services only by their exact names, so the query's own spelling is tried, too. */
    private Answer loadService(Name name, int type, List<String> labels, Site site) {
        ServiceIndex index = site.index();
        FollowedServices followed = index.followed();
        Set<String> names = new HashSet<>(possibleServices(labels));
        for (String label : possibleServices(labels)) {
            index.find(label).ifPresent(service -> names.addAll(service.spellings()));
        }
        Optional<Answer> known = names.stream()
                .filter(followed::isFollowed)
                .map(followed::age)
                .max(Comparator.naturalOrder())
                .flatMap(age -> lookUpService(name, type, labels, site, age));
        if (known.isPresent()) {
            // What looks like a filter may be part of the name of another service.
            detach(followed.load(names, RARE_SEARCH));
            return known.get();
        }
        names.addAll(
                possibleServices(DnsRecords.spelledLabelsBefore(name, origin).subList(0, labels.size())));
        CompletableFuture<?> loading = followed.load(names, FREQUENT_SEARCH);
        boolean isLoaded = loading.isDone();
        Duration age =
                names.stream().map(followed::age).max(Comparator.naturalOrder()).orElseGet(index::age);
        Answer answer = lookUpService(name, type, labels, site, age)
                .orElseGet(() ->
                        index.isSuffix(String.join(".", labels)) ? Answer.of(List.of(), age) : Answer.noSuchName(age));
        return new Answer(answer.rcode(), answer.entries(), answer.age(), isLoaded ? null : loading);
    }

    private static List<String> possibleServices(List<String> labels) {
        Stream<String> names = isRfc2782(labels)
                ? Stream.of(labels.get(0).substring(1))
                : IntStream.range(Math.max(0, labels.size() - MAX_SERVICE_LABELS), labels.size())
                        .mapToObj(start -> String.join(".", labels.subList(start, labels.size())));
        return names.filter(service -> !service.isEmpty() && !service.contains("/"))
                .toList();
    }

    private static boolean isRfc2782(List<String> labels) {
        return labels.size() == 2
                && labels.get(0).startsWith("_")
                && labels.get(1).startsWith("_");
    }

    private Optional<Answer> lookUpService(Name name, int type, List<String> labels, Site site, Duration age) {
        ServiceIndex index = site.index();
        if (labels.size() > 1 && labels.get(0).equals("why")) {
            return Optional.of(
                    type == Type.TXT
                            ? explain(name, select(labels.subList(1, labels.size()), site), site, age)
                            : Answer.of(List.of(), index.age()));
        }
        return select(labels, site).flatMap(selection -> {
            List<Instance> chosen = choose(selection.service().instances(), selection);
            if (chosen.isEmpty()) {
                // The sites that get the calls may have no instance for this filter.
                chosen = choose(selection.service().own(), selection);
            }
            if (chosen.isEmpty()) {
                chosen = choose(Lists.transform(selection.service().own(), Instance::asLastResort), selection);
            }
            return chosen.isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            answer(name, type, shuffle(chosen), selection, site).withAge(withLinks(age, chosen)));
        });
    }

    /** An instance of another site is only as current as the link that copies it. */
    private Duration withLinks(Duration age, List<Instance> instances) {
        return instances.stream()
                .map(instance -> instance.registered().site())
                .filter(site -> !site.equals(SiteShare.LOCAL))
                .distinct()
                .flatMap(site -> sites.link(site).stream())
                .filter(link -> link.state() != SiteLink.State.CURRENT)
                .flatMap(link -> Stream.of(
                        DnsResponder.STALE_AFTER.plusSeconds(1),
                        link.age(Instant.now()).orElse(age)))
                .reduce(age, (one, other) -> one.compareTo(other) > 0 ? one : other);
    }

    private List<Instance> choose(List<Instance> instances, Selection selection) {
        return instances.stream()
                .filter(instance -> exclusionReason(instance, selection).isEmpty())
                .toList();
    }

    /** The name of a service may have dots, so the longest one that exists is taken. */
    private static Optional<Selection> select(List<String> labels, Site site) {
        if (isRfc2782(labels)) {
            String second = labels.get(1).substring(1);
            return site.find(labels.get(0).substring(1)).map(service -> new Selection(service, List.of(), second));
        }
        for (int start = 0; start < labels.size(); start++) {
            Optional<Service> service = site.find(String.join(".", labels.subList(start, labels.size())));
            if (service.isPresent()) {
                return Optional.of(new Selection(service.get(), labels.subList(0, start), ""));
            }
        }
        return Optional.empty();
    }

    /** Returns an empty string for an instance that belongs in the answer. */
    private String exclusionReason(Instance instance, Selection selection) {
        ServiceInstance registered = instance.registered();
        if (!registered.isAvailable()) {
            return registered.unavailableReason();
        }
        String failure = ownChecks.apply(registered);
        if (!failure.isEmpty()) {
            return failure;
        }
        if (options.isOnlyPassing() && registered.status() != InstanceStatus.UP) {
            return registered.status().text();
        }
        String second = selection.portOrFilter();
        if (!second.isEmpty()
                && !second.equals("tcp")
                && !second.equals("udp")
                && namedPort(registered, second).isEmpty()
                && !matches(registered, second)) {
            return "no port, tag, zone or version " + second;
        }
        // As in Consul, a tag may have dots. Otherwise each label is a filter of its own.
        List<String> filter = selection.filter();
        return filter.isEmpty()
                        || matches(registered, String.join(".", filter))
                        || filter.stream().allMatch(label -> matches(registered, label))
                ? ""
                : "no tag, zone or version " + String.join(".", filter);
    }

    /** The label {@code v2} stands for the versions 2, v2 and 2.1, but not for 20. */
    private static boolean matches(ServiceInstance instance, String label) {
        InstanceAttributes attributes = instance.attributes();
        String version = attributes.version().toLowerCase(Locale.ROOT);
        return attributes.zone().equalsIgnoreCase(label)
                || attributes.tags().stream().anyMatch(label::equalsIgnoreCase)
                || version.equals(label)
                || (!version.isEmpty()
                        && ((version.startsWith("v") ? version : "v" + version) + ".").startsWith(label + "."));
    }

    private static Optional<Integer> namedPort(ServiceInstance instance, String name) {
        return instance.ports().entrySet().stream()
                .filter(port -> port.getKey().equalsIgnoreCase(name))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /**
     * Orders instances at random, so that each comes first in proportion to its weight (Efraimidis and Spirakis): most
     * clients only use the first address.
     */
    private List<Instance> shuffle(List<Instance> instances) {
        long[] order = new long[instances.size()];
        for (int i = 0; i < order.length; i++) {
            float key = (float) (ThreadLocalRandom.current().nextExponential()
                    / instances.get(i).registered().effectiveWeight());
            order[i] = (long) Float.floatToIntBits(key) << Integer.SIZE | i;
        }
        Arrays.sort(order);
        List<Instance> shuffled = new ArrayList<>();
        for (long key : order) {
            shuffled.add(instances.get((int) key));
        }
        return shuffled;
    }

    private Answer answer(Name name, int type, List<Instance> instances, Selection selection, Site site) {
        long ttl = selection.service().ttl().orElse(options.ttl()).toSeconds();
        ServiceIndex index = site.index();
        if (index == sites.local()) {
            selection
                    .service()
                    .spellings()
                    .forEach(service -> sites.acks().onLookup(service, Duration.ofSeconds(ttl + 1)));
        }
        if (type == Type.A || type == Type.AAAA) {
            return addresses(name, type, ttl, instances, index);
        }
        List<Entry> entries = new ArrayList<>();
        for (Instance instance : instances.subList(0, Math.min(instances.size(), options.answerLimit()))) {
            if (type == Type.SRV) {
                srv(name, ttl, instance, selection.portOrFilter(), site).ifPresent(entries::add);
            } else if (type == Type.TXT) {
                entries.add(Entry.of(DnsRecords.text(name, ttl, describe(instance.registered()))));
            }
        }
        return Answer.of(entries, index.age());
    }

    /** An empty answer would be cached, so the result is SERVFAIL while all instances have unresolved host names. */
    private Answer addresses(Name name, int type, long ttl, Collection<Instance> instances, ServiceIndex index) {
        Set<InetAddress> seen = new HashSet<>();
        List<Entry> entries = new ArrayList<>();
        boolean hasAddress = false;
        for (Instance instance : instances) {
            List<InetAddress> addresses = index.addressesOf(instance);
            hasAddress |= !addresses.isEmpty();
            for (InetAddress address : addresses) {
                if (entries.size() < options.answerLimit() && DnsRecords.fits(address, type) && seen.add(address)) {
                    entries.add(Entry.of(DnsRecords.address(name, ttl, address)));
                }
            }
        }
        return new Answer(hasAddress ? Rcode.NOERROR : Rcode.SERVFAIL, entries, index.age());
    }

    private static Optional<Entry> srv(Name name, long ttl, Instance instance, String portName, Site site) {
        ServiceInstance registered = instance.registered();
        int port = portName.isEmpty()
                ? registered.port()
                : namedPort(registered, portName).orElseGet(registered::port);
        int weight = DnsRecords.srvWeightOf(registered);
        String host = instance.address()
                .map(address -> HexFormat.of().formatHex(address.getAddress()) + "." + site.addressDomain())
                .orElse(registered.host());
        return DnsRecords.parseName(host).map(target -> {
            List<Record> addresses = new ArrayList<>();
            site.index()
                    .addressesOf(instance)
                    .forEach(address -> addresses.add(DnsRecords.address(target, ttl, address)));
            return new Entry(new SRVRecord(name, DClass.IN, ttl, 1, weight, port, target), addresses);
        });
    }

    private static List<String> describe(ServiceInstance instance) {
        InstanceAttributes attributes = instance.attributes();
        List<String> texts = new ArrayList<>(
                List.of("id=" + instance.id(), "zone=" + attributes.zone(), "version=" + attributes.version()));
        texts.removeIf(Set.of("zone=", "version=")::contains);
        attributes.tags().forEach(tag -> texts.add("tag=" + tag));
        attributes.metadata().forEach((key, value) -> texts.add(key + "=" + value));
        return texts;
    }

    /** The explanation describes the copy itself, so it is returned regardless of the copy's age. */
    private Answer explain(Name name, Optional<Selection> selection, Site site, Duration age) {
        List<String> lines = new ArrayList<>();
        lines.add(
                age.equals(NEVER_FILLED)
                        ? "the registry has never responded"
                        : "the registry last responded " + age.toSeconds() + " s ago");
        sites.link(site.name())
                .ifPresent(link -> lines.add("site " + link.site() + ": " + link.describe(Instant.now())));
        selection.ifPresent(found -> found.service()
                .sites()
                .forEach(share -> lines.add(share.seenAfter(age).describe(Instant.now()))));
        lines.add(selection
                .map(found -> "instances: " + found.service().instances().size() + ", last changed in revision "
                        + found.service().revision())
                .orElse("no such service is known"));
        if (selection.filter(found -> found.service().isTruncated()).isPresent()) {
            lines.add("truncated: further instances exceed the service's share of this agent's memory");
        }
        selection.ifPresent(found -> found.service().instances().stream()
                .sorted(Comparator.comparing(
                        instance -> exclusionReason(instance, found).isEmpty()))
                .limit(DnsOptions.MAX_ANSWERS)
                .forEach(instance -> lines.add(instance.registered().id() + ": " + verdict(instance, found))));
        return Answer.of(
                lines.stream()
                        .map(line -> Entry.of(DnsRecords.text(name, 0, List.of(line))))
                        .toList(),
                Duration.ZERO);
    }

    private String verdict(Instance instance, Selection selection) {
        String reason = exclusionReason(instance, selection);
        String health = instance.registered().attributes().metadata().get(InstanceAttributes.HEALTH);
        return (reason.isEmpty() ? "included, " + instance.registered().status().text() : "excluded, " + reason)
                + (health == null ? "" : " (" + health + ")")
                + (instance.isPreserved() ? "; preserved after a mass loss in the registry" : "");
    }

    private Optional<Answer> lookUpNode(Name name, int type, String node, ServiceIndex index) {
        return Optional.of(List.copyOf(index.onNode(node)))
                .filter(instances -> !instances.isEmpty())
                .map(instances -> addresses(name, type, options.ttl().toSeconds(), instances, index))
                // The node may have instances of services that aren't followed.
                .or(() -> Optional.of(new Answer(Rcode.SERVFAIL, List.of(), index.age()))
                        .filter(unknown -> index.followed().isOnDemand()));
    }

    private Optional<Answer> lookUpAddress(Name name, int type, String label) {
        long ttl = options.ttl().toSeconds();
        return Optional.of(label)
                .filter(HEX_ADDRESS.asMatchPredicate())
                .flatMap(hex -> DnsRecords.toAddress(HexFormat.of().parseHex(hex)))
                .map(address -> Answer.ofAddress(name, type, ttl, address));
    }

    @Override
    public Answer lookUpReverse(Name name) {
        ServiceIndex index = sites.local();
        String localDomain = sites.name() + "." + origin;
        List<Entry> entries = DnsRecords.parseReverse(name).map(index::at).orElse(List.of()).stream()
                .map(instance -> instance.node().isEmpty()
                        ? instance.registered().service() + ".service."
                        : instance.node() + ".node.")
                .distinct()
                .sorted()
                .limit(options.answerLimit())
                .flatMap(target -> DnsRecords.parseName(target + localDomain).stream())
                .map(target ->
                        Entry.of(new PTRRecord(name, DClass.IN, options.ttl().toSeconds(), target)))
                .toList();
        return Answer.of(entries, index.age());
    }
}
