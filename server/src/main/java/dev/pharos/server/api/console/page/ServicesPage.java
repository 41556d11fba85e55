package dev.pharos.server.api.console.page;

import com.google.common.base.Ascii;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.formats.registry.InstanceOverride;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.InternalRegistryKeys;
import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.server.api.console.page.RegistryReader.Instance;
import dev.pharos.server.diagnostics.ServiceEvent;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The page of the services: their instances that match a filter, their recent events, and their callers. */
final class ServicesPage {
    private static final int MAX_SERVICES = 1000;
    private static final int MAX_INSTANCES = 200;
    private static final int MAX_EVENTS_OF_ALL = 20;
    private static final int MAX_FILTER_TERMS = 20;
    private static final int MAX_TERM_CHARS = 256;

    private final PageRequest request;
    private final RegistryReader registry;
    private final String service;
    private final List<String> filter;
    private final Map<String, Summary> summaries = new TreeMap<>();
    private final List<JsonBuilder> instances = new ArrayList<>();
    private final List<Map.Entry<Long, JsonBuilder>> overrideLeases = new ArrayList<>();
    private boolean isIncomplete;

    /** The instances of one service that match the filter. */
    private static final class Summary {
        private static final int MAX_LABELS = 8;
        private static final int MAX_LABEL_CHARS = 256;

        final Map<String, Integer> statuses = new TreeMap<>();
        final Set<String> zones = new TreeSet<>();
        final Set<String> versions = new TreeSet<>();
        int instances;
        int available;

        void add(Instance instance, PageRequest request) {
            instances++;
            available += instance.takesCalls() ? 1 : 0;
            statuses.merge(instance.status(), 1, Integer::sum);
            instance.registered().ifPresent(own -> {
                addLabel(zones, own.attributes().zone(), request);
                addLabel(versions, own.attributes().version(), request);
            });
        }

        private static void addLabel(Set<String> labels, String text, PageRequest request) {
            String label = Ascii.truncate(text, MAX_LABEL_CHARS, "...");
            if (!label.isEmpty() && labels.size() < MAX_LABELS && !request.isFull() && !labels.contains(label)) {
                labels.add(request.counted(label));
            }
        }

        JsonBuilder toJson(String name) {
            return new JsonBuilder()
                    .with("name", name)
                    .with("instances", instances)
                    .with("available", available)
                    .with("statuses", statuses)
                    .with("zones", zones)
                    .with("versions", versions);
        }
    }

    private ServicesPage(PageRequest request) {
        this.request = request;
        this.registry = new RegistryReader(request);
        this.service = request.text("service");
        this.filter = Stream.of(request.text("filter").toLowerCase(Locale.ROOT).split("\\s+"))
                .filter(term -> !term.isEmpty())
                .distinct()
                .toList();
        if (filter.size() > MAX_FILTER_TERMS || filter.stream().anyMatch(term -> term.length() > MAX_TERM_CHARS)) {
            throw new PageException(
                    400,
                    "a filter is limited to " + MAX_FILTER_TERMS + " words of up to " + MAX_TERM_CHARS + " characters");
        }
    }

    static JsonBuilder render(PageRequest request) throws InterruptedException {
        ServicesPage page = new ServicesPage(request);
        if (page.service.isEmpty()) {
            Set<String> truncated = page.registry.forEachInstanceOfAll(page::add);
            page.isIncomplete |= !truncated.isEmpty();
        } else {
            page.registry.forEachInstance(page.service, page::add);
        }
        List<JsonBuilder> services = new ArrayList<>();
        page.summaries.forEach((name, summary) -> services.add(summary.toJson(name)));
        JsonBuilder json = JsonBuilder.object("services", services)
                .with("events", page.events())
                .with("recordsEvents", request.sources().events().records(page.registry.layout()));
        if (!page.service.isEmpty()) {
            List<JsonBuilder> waiting = page.overridesWithoutInstance();
            request.addExpiries(page.overrideLeases);
            json.with("instances", page.instances)
                    .with("overridesWithoutInstance", waiting)
                    .with("settings", page.registry.settingsOf(page.service))
                    .with("isExpected", page.mayRead(page.service) && page.isExpected())
                    .with("retirementKey", page.retirementKey());
            new ServiceCallers(request, page.registry, page.service).addTo(json);
        }
        return json.with("isIncomplete", page.isIncomplete || request.keys().isOutOfTime());
    }

    private boolean add(Instance instance) {
        List<String> labels = filter.isEmpty() ? List.of() : labels(instance);
        if (!filter.stream().allMatch(term -> !request.keys().isOutOfTime() && matches(labels, term))) {
            return true;
        }
        if (!summaries.containsKey(instance.service())) {
            if (summaries.size() == MAX_SERVICES || request.isFull()) {
                isIncomplete = true;
                return false;
            }
            request.counted(instance.service());
        }
        summaries.computeIfAbsent(instance.service(), name -> new Summary()).add(instance, request);
        if (!service.isEmpty()) {
            if (instances.size() < MAX_INSTANCES && !request.isFull()) {
                instances.add(describe(instance));
            } else {
                isIncomplete = true;
            }
        }
        return true;
    }

    /** A term {@code name=value} must equal a label. Any other term may be part of one. */
    private static boolean matches(List<String> labels, String term) {
        boolean isExact = term.contains("=");
        return labels.stream()
                .anyMatch(label -> isExact ? label.equals(term) : label.indexOf(term, label.indexOf('=') + 1) >= 0);
    }

    private static List<String> labels(Instance instance) {
        List<String> labels = new ArrayList<>(List.of(
                "service=" + instance.service(),
                "id=" + instance.id(),
                "status=" + instance.status(),
                "weight=" + instance.weight()));
        instance.registered().ifPresent(own -> {
            labels.addAll(List.of(
                    "host=" + own.host(),
                    "zone=" + own.attributes().zone(),
                    "version=" + own.attributes().version()));
            own.attributes().tags().forEach(tag -> labels.add("tag=" + tag));
            own.attributes().metadata().forEach((name, value) -> labels.add(name + "=" + value));
        });
        labels.replaceAll(label -> label.toLowerCase(Locale.ROOT));
        return labels;
    }

    private JsonBuilder describe(Instance instance) {
        JsonBuilder json = describe(
                        new ParsedKey(instance.service(), KeyType.INSTANCE, instance.id()), instance.overridePair())
                .with("key", request.show(instance.pair().key()))
                .with("status", instance.status())
                .with("weight", instance.weight())
                .with("takesCalls", instance.takesCalls())
                .with("since", request.timeOf(instance.pair().createRevision()));
        instance.registered()
                .ifPresent(own -> json.with("host", own.host())
                        .with("ports", own.ports())
                        .with("ownStatus", own.status().text())
                        .with("zone", own.attributes().zone())
                        .with("version", own.attributes().version())
                        .with("tags", own.attributes().tags())
                        .with("metadata", own.attributes().metadata()));
        request.counted(json.toString());
        return json;
    }

    private JsonBuilder describe(ParsedKey name, Optional<EncodedKeyValue> override) {
        Bytes overrideKey = registry.key(name, KeyType.OVERRIDE);
        return new JsonBuilder()
                .with("id", name.id())
                .with("overrideKey", request.show(overrideKey))
                .with("isWritable", request.viewer().mayWrite(overrideKey))
                .with("override", override.map(this::describeOverride));
    }

    /** A malformed override has no effect, but it can be replaced or reset. */
    private JsonBuilder describeOverride(EncodedKeyValue pair) {
        Optional<InstanceOverride> override = RegistryReader.decodeOverride(pair);
        JsonBuilder json = new JsonBuilder()
                .with("status", override.flatMap(InstanceOverride::status).map(InstanceStatus::text))
                .with("weight", override.flatMap(InstanceOverride::weight))
                .with(
                        "reason",
                        request.counted(override.map(InstanceOverride::reason).orElse("malformed")))
                .with("modRevision", pair.modRevision())
                .with("hasLease", pair.lease() != 0);
        if (pair.lease() != 0) {
            overrideLeases.add(Map.entry(pair.lease(), json));
        }
        return json;
    }

    /** An override stays while its instance is gone, and would surprise whoever starts the instance again. */
    private List<JsonBuilder> overridesWithoutInstance() {
        List<JsonBuilder> overrides = new ArrayList<>();
        registry.forEachAbsentOverride(service, (name, pair) -> {
            overrides.add(describe(name, Optional.of(pair)));
            return overrides.size() < MAX_INSTANCES && !request.isFull();
        });
        return overrides;
    }

    private boolean mayRead(String name) {
        return request.viewer().may(Access.READ, registry.rangeOf(name));
    }

    private boolean isExpected() {
        return request.journal()
                .isExpected(registry.layout(), service, request.keys().revision());
    }

    /** Returns the key with which the viewer can retire the service, if it is permitted to. */
    private Optional<String> retirementKey() {
        return Optional.of(Bytes.fromUtf8(InternalRegistryKeys.retirementKey(registry.layout(), service)))
                .filter(request.viewer()::mayWrite)
                .map(request::show);
    }

    private List<JsonBuilder> events() {
        int limit = service.isEmpty() ? MAX_EVENTS_OF_ALL : Integer.MAX_VALUE;
        Predicate<String> selected = name -> (service.isEmpty() || name.equals(service)) && mayRead(name);
        return request
                .journal()
                .newest(registry.layout(), selected, request.keys().revision(), limit)
                .stream()
                .map(this::describe)
                .toList();
    }

    private JsonBuilder describe(ServiceEvent event) {
        return new JsonBuilder()
                .with("service", request.counted(event.service()))
                .with("id", request.counted(event.id()))
                .with("revision", event.revision())
                .with("time", event.millis())
                .with("cause", event.cause().text())
                .with("user", Optional.of(request.counted(event.user())).filter(user -> !user.isEmpty()))
                .with("detail", Optional.of(request.counted(event.detail())).filter(detail -> !detail.isEmpty()));
    }
}
