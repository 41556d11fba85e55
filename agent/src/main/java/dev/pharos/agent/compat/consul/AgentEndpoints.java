package dev.pharos.agent.compat.consul;

import static dev.pharos.agent.compat.HttpStatusException.require;
import static dev.pharos.runtime.text.JsonBuilder.object;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import com.google.common.hash.Hashing;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.pharos.agent.compat.GuardedView;
import dev.pharos.agent.compat.HttpStatusException;
import dev.pharos.agent.compat.JsonFields;
import dev.pharos.agent.compat.consul.LocalServices.Entry;
import dev.pharos.discovery.health.probe.Health;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.runtime.http.HttpService.Reply;
import dev.pharos.runtime.text.JsonBuilder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The paths below {@code /v1/agent/}. A caller may change a service if its user could write the instance's key itself.
 * Runs on the thread of the local services.
 */
record AgentEndpoints(LocalServices local, DiscoveryKeys keys, GuardedView view) {
    /** The reported Consul version, from which clients decide which requests to send. */
    private static final String VERSION = "1.7.3";

    private static final CompletableFuture<Reply> DONE = CompletableFuture.completedFuture(Reply.empty(200));

    /** @param route the path up to its argument */
    CompletableFuture<Reply> change(String route, ConsulRequest call) {
        String id = call.argument();
        CompletableFuture<?> written = switch (route) {
            case "service/register" -> register(call);
            case "service/deregister/" ->
                choose(call, local.withId(id))
                        .<CompletableFuture<?>>map(entry -> local.deregister(entry.key()))
                        .orElse(DONE);
            case "service/maintenance/" -> {
                require(!id.isEmpty(), "Missing service ID");
                yield maintain(call, id);
            }
            case "maintenance" -> maintain(call, "");
            case "check/register" -> registerCheck(call);
            case "check/deregister/" ->
                choose(call, local.withCheck(id))
                        .<CompletableFuture<?>>map(entry -> local.removeCheck(entry, id))
                        .orElse(DONE);
            case "check/update/" -> {
                JsonFields update = call.body();
                yield report(call, ConsulCheck.parseStatus(update.text("Status")), update.text("Output"));
            }
            case "check/pass/" -> report(call, Health.PASSING, call.text("note"));
            case "check/warn/" -> report(call, Health.DEGRADED, call.text("note"));
            default -> report(call, Health.FAILING, call.text("note"));
        };
        return written == PublishedInstances.UNCHANGED || !view.outageDuration().isZero()
                ? DONE
                : written.thenCompose(done -> view.afterWrite()).thenCompose(seen -> DONE);
    }

    /**
     * Chooses among the registrations with the same ID: the caller's own, or else the only one that the caller may
     * change. The node's checks apply to all services, so they take precedence for callers that may change them.
     */
    private Optional<Entry> choose(ConsulRequest call, List<Entry> candidates) {
        List<Entry> writable = candidates.stream()
                .filter(entry -> call.user().permissions().mayWrite(local.keysOf(entry.key())))
                .toList();
        if (writable.isEmpty()) {
            candidates.forEach(entry -> call.user().requireWrite(local.keysOf(entry.key())));
        }
        Optional<Entry> own = writable.stream()
                .filter(entry -> entry.service() == null
                        || entry.owner().equals(call.user().name()))
                .min(Comparator.comparing(Entry::key));
        if (own.isEmpty() && writable.size() > 1) {
            throw new HttpStatusException(
                    409,
                    "the users " + writable.stream().map(Entry::owner).toList()
                            + " have each registered this ID on this agent; send the request as one of these users");
        }
        return own.or(() -> writable.stream().findAny());
    }

    /** @param serviceId empty for the node */
    private Entry writable(ConsulRequest call, String serviceId) {
        return choose(call, local.withId(serviceId)).orElseThrow(() -> unknownService(serviceId));
    }

    private static HttpStatusException unknownService(String id) {
        return new HttpStatusException(404, "No service registered with ID \"" + id + "\" on this agent");
    }

    private CompletableFuture<?> register(ConsulRequest call) {
        JsonFields fields = call.body();
        // An empty object asks for a sidecar with the default settings.
        if (Stream.of("Kind", "Connect", "Proxy", "SocketPath").anyMatch(fields::has)
                || fields.object("Connect").value("SidecarService").isPresent()) {
            throw ConsulApi.unsupported("connect");
        }
        Stream.of("Namespace", "Partition").forEach(name -> ConsulRequest.requireDefault(name, fields.text(name)));
        ConsulService service = ConsulService.parse(fields);
        List<JsonFields> given = Stream.concat(Stream.of(fields.object("Check")), fields.objects("Checks").stream())
                .filter(check -> !check.isEmpty())
                .toList();
        Stream.of("Token", "Locality").forEach(fields::value);
        fields.rejectOthers();
        List<CheckDefinition> checks = new ArrayList<>();
        for (JsonFields check : given) {
            String id = "service:" + service.id() + (given.size() > 1 ? ":" + (checks.size() + 1) : "");
            checks.add(CheckDefinition.parse(check, id, "Service '" + service.name() + "' check", false));
        }
        call.user().requireWrite(local.keysOf(LocalServices.ServiceKey.of(service)));
        return local.register(call.user(), service, checks, !call.flag("replace-existing-checks"));
    }

    private CompletableFuture<?> registerCheck(ConsulRequest call) {
        JsonFields fields = call.body();
        String name = fields.text("Name");
        require(!name.isEmpty(), "Missing check name");
        String owner = fields.text("ServiceID");
        Entry entry = choose(call, local.withId(owner))
                .orElseThrow(() -> new HttpStatusException(500, "ServiceID \"" + owner + "\" does not exist"));
        return local.addCheck(entry, CheckDefinition.parse(fields, name, name, owner.isEmpty()));
    }

    private CompletableFuture<?> maintain(ConsulRequest call, String id) {
        require(!call.text("enable").isEmpty(), "Missing value for enable");
        boolean isEnabled = call.flag("enable");
        Entry entry = writable(call, id);
        ConsulCheck check = ConsulCheck.maintenance(id, call.text("reason"));
        if (entry.checks().containsKey(check.id()) == isEnabled) {
            return DONE;
        }
        return isEnabled ? local.addCheck(entry, CheckDefinition.fixed(check)) : local.removeCheck(entry, check.id());
    }

    /**
     * Spring registers again when it gets this status and these words, so the checks of other users count as absent.
     */
    private CompletableFuture<?> report(ConsulRequest call, Health health, String output) {
        String id = call.argument();
        List<Entry> candidates = local.withCheck(id).stream()
                .filter(found ->
                        found.service() == null || call.user().permissions().mayWrite(local.keysOf(found.key())))
                .toList();
        Entry entry = choose(call, candidates)
                .filter(found ->
                        !Objects.requireNonNull(found.checks().get(id)).ttl().isZero())
                .orElseThrow(() -> new HttpStatusException(500, "CheckID \"" + id + "\" does not have associated TTL"));
        return local.report(entry.key(), id, health, output);
    }

    Reply read(String route, ConsulRequest call) {
        return switch (route) {
            case "self" -> call.reply(self());
            case "members" -> call.reply(JsonBuilder.toJson(List.of(member(call.flag("wan")))));
            case "services" ->
                call.replyBy(
                        "ID",
                        CatalogQuery.SERVICE,
                        services(call).map(entry -> serviceOf(entry).toJson()));
            case "checks" -> call.replyBy("CheckID", CatalogQuery.CHECK, distinctChecks(call));
            case "service/" -> service(call);
            default -> health(call, route.equals("health/service/id/"));
        };
    }

    private JsonObject self() {
        ConsulInstance.Node node = local.node();
        JsonBuilder config = object("Datacenter", node.site())
                .with("NodeName", node.name())
                .with("NodeID", node.id())
                .with("Revision", "")
                .with("Server", false)
                .with("Version", VERSION);
        JsonBuilder coordinate = object("Vec", Collections.nCopies(8, 0))
                .with("Error", 1.5)
                .with("Adjustment", 0)
                .with("Height", 1e-5);
        return object("Config", config)
                .with("DebugConfig", Map.of())
                .with("Coord", coordinate)
                .with("Member", member(false))
                .with("Stats", Map.of("consul", Map.of("server", "false")))
                .with("Meta", ConsulInstance.Node.META)
                .build();
    }

    private Reply service(ConsulRequest call) {
        if (call.request().parameter("hash").isPresent()) {
            throw new HttpStatusException(
                    501, "hash-based blocking queries are not supported; use /v1/health/service/NAME with an index");
        }
        JsonObject service = services(call)
                .map(AgentEndpoints::serviceOf)
                .filter(found -> found.id().equals(call.argument()))
                .findFirst()
                .orElseThrow(() -> unknownService(call.argument()))
                .toJson();
        String hash = Hashing.farmHashFingerprint64()
                .hashString(service.toString(), StandardCharsets.UTF_8)
                .toString();
        service.addProperty("ContentHash", hash);
        return call.reply(service).with(Map.of("X-Consul-ContentHash", hash));
    }

    private JsonObject member(boolean isWan) {
        ConsulInstance.Node node = local.node();
        return object("Name", isWan ? node.name() + "." + node.site() : node.name())
                .with("Addr", node.address())
                .with("Port", 0)
                .with("Status", 1)
                .with("ProtocolMin", 1)
                .with("ProtocolMax", 5)
                .with("ProtocolCur", 2)
                .with("DelegateMin", 2)
                .with("DelegateMax", 5)
                .with("DelegateCur", 4)
                .with(
                        "Tags",
                        object("dc", node.site())
                                .with("id", node.id())
                                .with("role", "node")
                                .with("build", VERSION + ":")
                                .with("segment", "")
                                .with("vsn", "2")
                                .with("vsn_min", "2")
                                .with("vsn_max", "3"))
                .build();
    }

    /** If several registrations have the same ID, those of other users are shown as {@code ID/SERVICE}. */
    private Stream<Entry> readable(ConsulRequest call) {
        List<Entry> entries = local.entries().stream()
                .filter(entry -> entry.service() == null
                        || call.user()
                                .permissions()
                                .mayRead(keys.servicePrefix(entry.key().name())))
                .toList();
        Multiset<String> ids = HashMultiset.create(
                Lists.transform(entries, entry -> entry.key().id()));
        return entries.stream()
                .map(entry -> ids.count(entry.key().id()) == 1
                                || entry.owner().equals(call.user().name())
                        ? entry
                        : new Entry(serviceOf(entry).qualified(), entry.checks(), entry.token()));
    }

    private Stream<Entry> services(ConsulRequest call) {
        return readable(call).filter(entry -> entry.service() != null);
    }

    private Stream<JsonObject> distinctChecks(ConsulRequest call) {
        Set<JsonElement> ids = new HashSet<>();
        return readable(call)
                .sorted(Comparator.comparing(entry -> entry.service() != null
                        && !entry.owner().equals(call.user().name())))
                .flatMap(entry -> checksOf(entry).stream())
                .filter(check -> ids.add(check.get("CheckID")));
    }

    private static ConsulService serviceOf(Entry entry) {
        return Objects.requireNonNull(entry.service());
    }

    private List<JsonObject> checksOf(Entry entry) {
        return entry.states().stream()
                .map(check -> check.toJson(local.node().name(), entry.service(), 0, 0))
                .toList();
    }

    /** The HTTP status reflects the health, for load balancers that poll this path. */
    private Reply health(ConsulRequest call, boolean isById) {
        List<Entry> found = services(call)
                .filter(entry ->
                        (isById ? serviceOf(entry).id() : serviceOf(entry).name()).equals(call.argument()))
                .toList();
        Health worst =
                found.stream().map(this::healthOf).reduce(Health::orWorse).orElse(Health.FAILING);
        List<JsonObject> items = found.stream()
                .map(entry -> object("AggregatedStatus", ConsulCheck.statusOf(healthOf(entry)))
                        .with("Service", serviceOf(entry).toJson())
                        .with(
                                "Checks",
                                checksOf(entry).stream()
                                        .map(AgentEndpoints::withEmptyDefinition)
                                        .toList())
                        .build())
                .toList();
        JsonElement json = !isById
                ? JsonBuilder.toJson(items)
                : items.isEmpty() ? object("AggregatedStatus", "critical").build() : items.get(0);
        Reply body = call.text("format").equals("text")
                        || call.request().header("Accept").startsWith("text/plain")
                ? Reply.of(200, "text/plain", ConsulCheck.statusOf(worst).getBytes(StandardCharsets.UTF_8))
                : call.reply(json);
        int status = found.isEmpty() ? 404 : worst == Health.PASSING ? 200 : worst == Health.DEGRADED ? 429 : 503;
        String reason = found.isEmpty() ? "Not found" : ConsulCheck.statusOf(worst);
        return new Reply(status, body.headers(), body.body()).with(Map.of("X-Consul-Reason", reason));
    }

    /** In this response only, Consul spells out the fields of a definition, and leaves them empty. */
    private static JsonObject withEmptyDefinition(JsonObject check) {
        check.add(
                "Definition",
                object("Interval", "0s")
                        .with("Timeout", "0s")
                        .with("DeregisterCriticalServiceAfter", "0s")
                        .with("HTTP", "")
                        .with("Header", Map.of())
                        .with("Method", "")
                        .with("Body", "")
                        .with("TLSSkipVerify", false)
                        .with("TCP", "")
                        .build());
        return check;
    }

    private Health healthOf(Entry entry) {
        return Stream.concat(entry.states().stream(), local.get(LocalServices.NODE).states().stream())
                .map(ConsulCheck::health)
                .reduce(Health.PASSING, Health::orWorse);
    }
}
