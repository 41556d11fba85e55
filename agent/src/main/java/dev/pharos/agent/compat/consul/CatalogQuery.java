package dev.pharos.agent.compat.consul;

import static dev.pharos.runtime.text.JsonBuilder.object;
import static dev.pharos.runtime.text.JsonBuilder.toJson;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import dev.pharos.agent.compat.GuardedView;
import dev.pharos.agent.compat.HttpStatusException;
import dev.pharos.agent.compat.ResponseWriter;
import dev.pharos.agent.compat.consul.ConsulInstance.Node;
import dev.pharos.agent.compat.consul.IndexedCatalog.Entry;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.runtime.http.HttpService.Reply;
import dev.pharos.runtime.text.JsonBuilder;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Answers one request below {@code /v1/health/} or {@code /v1/catalog/} from an immutable state, on any thread. */
final class CatalogQuery {
    /** An older Traefik pairs the lists of the catalog and of health by position. */
    static final Comparator<Entry> ORDER = Comparator.comparing(
                    (Entry entry) -> entry.shown().node().name())
            .thenComparing(entry -> entry.shown().service().id());

    private static final Entry SAMPLE = sample();

    /** For {@link FilterParser}. */
    static final JsonObject SERVICE = opened(service(SAMPLE));

    static final JsonObject CHECK = opened(checks(SAMPLE).get(0));

    private static final Map<Kind, JsonObject> SAMPLES = Map.of(
            Kind.HEALTH_SERVICE, opened(health(SAMPLE)),
            Kind.CATALOG_SERVICE, opened(flat(SAMPLE)),
            Kind.SERVICES, opened(flat(SAMPLE)),
            Kind.NODES, opened(SAMPLE.shown().node().toJson("Meta", 0, 0)),
            Kind.NODE, SERVICE,
            Kind.NODE_SERVICES, SERVICE);

    /** The paths below {@code /v1/}. */
    enum Kind {
        HEALTH_SERVICE("health/service/"),
        HEALTH_CHECKS("health/checks/"),
        HEALTH_STATE("health/state/"),
        HEALTH_NODE("health/node/"),
        CATALOG_SERVICE("catalog/service/"),
        SERVICES("catalog/services"),
        NODES("catalog/nodes"),
        NODE("catalog/node/"),
        NODE_SERVICES("catalog/node-services/");

        final String route;

        Kind(String route) {
            this.route = route;
        }

        boolean isOfOneService() {
            return this == HEALTH_SERVICE || this == HEALTH_CHECKS || this == CATALOG_SERVICE;
        }
    }

    private final Kind kind;
    private final ConsulRequest call;
    private final DiscoveryKeys keys;
    private final Node ownNode;
    private final boolean isOnlyPassing;
    private final Predicate<JsonObject> filter;

    /**
     * Checks the request.
     *
     * @param keys of the site that is asked for, in this cluster
     */
    CatalogQuery(Kind kind, ConsulRequest call, DiscoveryKeys keys, Node ownNode) {
        HttpStatusException.require(
                !kind.route.endsWith("/") || !call.argument().isEmpty(),
                kind.isOfOneService()
                        ? "Missing service name"
                        : kind == Kind.HEALTH_STATE ? "Missing check state" : "Missing node name");
        this.kind = kind;
        this.call = call;
        this.keys = keys;
        this.ownNode = ownNode;
        this.isOnlyPassing = kind == Kind.HEALTH_SERVICE && call.flag("passing");
        this.filter = call.filter(SAMPLES.getOrDefault(kind, CHECK));
    }

    IndexedCatalog.Topic topic(String site) {
        return new IndexedCatalog.Topic(
                site, kind.isOfOneService() ? GuardedView.fold(call.argument()) : "", kind.route.startsWith("health/"));
    }

    /** Lists of many services leave out what the user may not read. A single service would look empty, so it fails. */
    void requireRead(IndexedCatalog.State state) {
        if (kind.isOfOneService()
                && !mayRead(GuardedView.fold(call.argument()))
                && entries(state).findAny().isEmpty()) {
            call.user().requireRead(keys.rootPrefix() + call.argument() + "/");
        }
    }

    private boolean mayRead(String service) {
        return call.user().permissions().mayRead(keys.rootPrefix() + service + "/");
    }

    /** Like a name in DNS, a request that names its site gets no instances of others. */
    private Stream<Entry> entries(IndexedCatalog.State state) {
        Stream<IndexedCatalog.Service> services = kind.isOfOneService()
                ? Stream.ofNullable(state.services().get(GuardedView.fold(call.argument())))
                : state.services().values().stream();
        return services.flatMap(service -> (call.text("dc").isEmpty() ? service.all() : service.own()).stream())
                .filter(entry -> mayRead(entry.source().service()));
    }

    Reply answer(IndexedCatalog.State state) {
        boolean hasNodes = call.request().parameters("node-meta").stream()
                .allMatch(pair -> pair.matches("consul-network-segment:?"));
        List<Entry> entries = hasNodes ? entries(state).sorted(ORDER).toList() : List.of();
        if (kind.isOfOneService()) {
            IndexedCatalog.Service service = state.services().get(GuardedView.fold(call.argument()));
            Reply reply = answer(entries, hasNodes, state);
            return service != null && service.isTruncated() && !entries.isEmpty()
                    ? ResponseWriter.markTruncated(reply, 1)
                    : reply;
        }
        return ResponseWriter.renderTruncating(
                entries,
                entry -> entry.source().service(),
                entry -> health(entry).toString().length(),
                listed -> answer(listed, hasNodes, state));
    }

    private Reply answer(List<Entry> entries, boolean hasNodes, IndexedCatalog.State state) {
        Map<String, Node> nodes = hasNodes && !kind.isOfOneService() ? nodesOf(entries, state) : Map.of();
        Stream<Entry> tagged = entries.stream().filter(this::hasTags);
        return switch (kind) {
            case HEALTH_SERVICE ->
                list(tagged.filter(entry -> !isOnlyPassing || entry.shown().isPassing())
                        .map(CatalogQuery::health));
            case CATALOG_SERVICE -> list(tagged.map(CatalogQuery::flat));
            case HEALTH_CHECKS ->
                list(allChecks(entries, nodes, state)
                        .filter(check -> !text(check, "ServiceID").isEmpty()
                                && !text(check, "CheckID").startsWith(ConsulCheck.OF_NODE)));
            case HEALTH_STATE ->
                list(allChecks(entries, nodes, state)
                        .filter(check -> call.argument().equals("any")
                                || text(check, "Status").equals(call.argument())));
            case HEALTH_NODE ->
                list(allChecks(entries, nodes, state)
                        .filter(check -> text(check, "Node").equalsIgnoreCase(call.argument())));
            case SERVICES -> call.reply(names(entries, hasNodes && !call.has("filter")));
            case NODES ->
                list(nodes.values().stream().map(node -> node.toJson("Meta", state.firstIndex(), state.firstIndex())));
            case NODE, NODE_SERVICES ->
                call.reply(node(entries, nodes.get(GuardedView.fold(call.argument())), state.firstIndex()));
        };
    }

    private Reply list(Stream<JsonObject> items) {
        return call.reply(items.filter(filter));
    }

    private static String text(JsonObject object, String field) {
        return object.get(field).getAsString();
    }

    private boolean hasTags(Entry entry) {
        return call.request().parameters("tag").stream()
                .allMatch(tag -> entry.shown().service().tags().stream().anyMatch(tag::equalsIgnoreCase));
    }

    private Map<String, Node> nodesOf(List<Entry> entries, IndexedCatalog.State state) {
        Map<String, Node> nodes = new TreeMap<>();
        Stream.concat(
                        Stream.of(ownNode).filter(node -> node.site().equals(state.site())),
                        entries.stream().map(entry -> entry.shown().node()))
                .forEach(node -> nodes.putIfAbsent(GuardedView.fold(node.name()), node));
        return nodes;
    }

    /**
     * An agent copies the checks of its node to each instance, and they are listed once. Any service can claim to be on
     * a node, so a check that only some instances of the node have is listed for each of those instances.
     */
    private static Stream<JsonObject> allChecks(
            List<Entry> entries, Map<String, Node> nodes, IndexedCatalog.State state) {
        Map<String, List<Entry>> byNode = entries.stream()
                .collect(
                        Collectors.groupingBy(entry -> entry.shown().node().name(), TreeMap::new, Collectors.toList()));
        nodes.values().forEach(node -> byNode.putIfAbsent(node.name(), List.of()));
        return byNode.entrySet().stream().flatMap(node -> {
            List<Entry> own = node.getValue();
            List<ConsulCheck> shared = own.stream()
                    .limit(1)
                    .flatMap(entry -> entry.shown().checks().stream())
                    .filter(check -> own.stream()
                            .allMatch(entry -> entry.shown().checks().stream().anyMatch(check::isSameOfNode)))
                    .toList();
            Stream<Listed> ofNode = Stream.concat(shared.stream(), Stream.of(ConsulCheck.NODE_ALIVE))
                    .map(check -> new Listed(check, null, state.firstIndex(), state.firstIndex()));
            Stream<Listed> ofServices = own.stream()
                    .flatMap(entry -> entry.shown().checks().stream()
                            .filter(check -> shared.stream().noneMatch(check::isSameOfNode))
                            .map(check -> Listed.of(check, entry)));
            return Stream.concat(ofNode, ofServices)
                    .sorted(Comparator.comparing(listed -> listed.check().id()))
                    .map(listed -> listed.check()
                            .toJson(node.getKey(), listed.service(), listed.createIndex(), listed.modifyIndex()));
        });
    }

    private record Listed(ConsulCheck check, @Nullable ConsulService service, long createIndex, long modifyIndex) {
        static Listed of(ConsulCheck check, Entry entry) {
            ConsulService service = entry.shown().service();
            ConsulCheck own = check.isOfNode() ? check.forService(service.id()) : check;
            return new Listed(own, service, entry.createIndex(), entry.modifyIndex());
        }
    }

    /** Scripts expect the name {@code consul}. It has no instances here. */
    private JsonElement names(List<Entry> entries, boolean hasOwnName) {
        Map<String, Set<String>> tags = new TreeMap<>();
        if (hasOwnName) {
            tags.put("consul", new LinkedHashSet<>());
        }
        entries.stream()
                .filter(entry -> !call.has("filter") || filter.test(flat(entry)))
                .map(entry -> entry.shown().service())
                .forEach(service -> tags.computeIfAbsent(service.name(), first -> new LinkedHashSet<>())
                        .addAll(service.tags()));
        return toJson(tags);
    }

    private JsonElement node(List<Entry> entries, @Nullable Node node, long index) {
        if (node == null) {
            return JsonNull.INSTANCE;
        }
        List<JsonObject> services = entries.stream()
                .filter(entry -> entry.shown().node().name().equalsIgnoreCase(node.name()))
                .map(CatalogQuery::service)
                .filter(filter)
                .toList();
        JsonObject byId = new JsonObject();
        services.forEach(service -> byId.add(text(service, "ID"), service));
        return object("Node", node.toJson("Meta", index, index))
                .with("Services", kind == Kind.NODE ? byId : services)
                .build();
    }

    private static JsonObject service(Entry entry) {
        return JsonBuilder.copyOf(entry.shown().service().toJson())
                .with("Proxy", object("MeshGateway", Map.of()).with("Expose", Map.of()))
                .with("Connect", Map.of())
                .with("CreateIndex", entry.createIndex())
                .with("ModifyIndex", entry.modifyIndex())
                .build();
    }

    private static List<JsonObject> checks(Entry entry) {
        ConsulInstance shown = entry.shown();
        return Stream.concat(shown.checks().stream(), Stream.of(ConsulCheck.NODE_ALIVE))
                .sorted(Comparator.comparing((ConsulCheck check) -> !check.isOfNode())
                        .thenComparing(ConsulCheck::id))
                .map(check ->
                        check.toJson(shown.node().name(), shown.service(), entry.createIndex(), entry.modifyIndex()))
                .toList();
    }

    private static JsonObject health(Entry entry) {
        return object("Node", entry.shown().node().toJson("Meta", entry.createIndex(), entry.createIndex()))
                .with("Service", service(entry))
                .with("Checks", checks(entry))
                .build();
    }

    /** The catalog has the fields of the service among those of its node. */
    private static JsonObject flat(Entry entry) {
        JsonObject json = entry.shown().node().toJson("NodeMeta", entry.createIndex(), entry.modifyIndex());
        json.addProperty("ServiceKind", "");
        service(entry)
                .asMap()
                .forEach((name, value) ->
                        json.add(name.endsWith("Index") ? name : "Service" + name.replace("Service", "Name"), value));
        return json;
    }

    private static Entry sample() {
        ServiceInstance instance = new ServiceInstance(
                "a",
                "a",
                "127.0.0.1",
                Map.of(),
                InstanceAttributes.EMPTY.withTag("a"),
                1,
                InstanceStatus.UP,
                Instant.EPOCH);
        return new Entry(instance, 1, ConsulInstance.of(instance, "a", 1), 0, 0);
    }

    /** Marks the maps that take any key. */
    private static JsonObject opened(JsonObject sample) {
        sample.asMap().forEach((name, value) -> {
            if (value instanceof JsonObject inner) {
                if (name.endsWith("Meta") || name.endsWith("TaggedAddresses")) {
                    inner.add("*", inner.has("lan_ipv4") ? inner.get("lan_ipv4") : new JsonPrimitive(""));
                } else {
                    opened(inner);
                }
            } else if (value instanceof JsonArray items && items.isEmpty()) {
                items.add("");
            }
        });
        return sample;
    }
}
