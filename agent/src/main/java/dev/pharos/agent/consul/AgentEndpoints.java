package dev.pharos.agent.consul;

import static dev.pharos.agent.front.JsonBuilder.object;
import static dev.pharos.agent.front.RefusedException.require;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.pharos.agent.consul.LocalServices.Entry;
import dev.pharos.agent.front.GuardedView;
import dev.pharos.agent.front.JsonBuilder;
import dev.pharos.agent.front.JsonFields;
import dev.pharos.agent.front.RefusedException;
import dev.pharos.client.internal.program.HttpService.Reply;
import dev.pharos.discovery.health.probe.Health;
import dev.pharos.wire.registry.DiscoveryKeys;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The paths below {@code /v1/agent/}. A caller may change a service if its user could write the instance's key itself.
 * Runs on the thread of the local services.
 */
final class AgentEndpoints {
    /** Clients choose their requests by it. */
    private static final String VERSION = "1.7.3";

    private static final CompletableFuture<Reply> DONE = CompletableFuture.completedFuture(Reply.empty(200));

    private final LocalServices local;
    private final DiscoveryKeys keys;
    private final GuardedView view;

    AgentEndpoints(LocalServices local, DiscoveryKeys keys, GuardedView view) {
        this.local = local;
        this.keys = keys;
        this.view = view;
    }

    /** @param route the path up to its argument */
    CompletableFuture<Reply> change(String route, ConsulRequest call) {
        String id = call.argument();
        CompletableFuture<?> written = switch (route) {
            case "service/register" -> register(call);
            case "service/deregister/" -> {
                local.find(id).ifPresent(entry -> requireWrite(call, entry.service()));
                yield local.deregister(id);
            }
            case "service/maintenance/" -> {
                require(!id.isEmpty(), "Missing service ID");
                yield maintain(call, id);
            }
            case "maintenance" -> maintain(call, LocalServices.NODE);
            case "check/register" -> registerCheck(call);
            case "check/deregister/" ->
                local.ownerOf(id)
                        .<CompletableFuture<?>>map(owner -> local.removeCheck(writable(call, owner), id))
                        .orElse(DONE);
            case "check/update/" -> {
                JsonFields update = call.body();
                yield report(call, Check.parseStatus(update.text("Status")), update.text("Output"));
            }
            case "check/pass/" -> report(call, Health.PASSING, call.text("note"));
            case "check/warn/" -> report(call, Health.DEGRADED, call.text("note"));
            default -> report(call, Health.FAILING, call.text("note"));
        };
        return written == PublishedInstances.UNCHANGED || !view.absence().isZero()
                ? DONE
                : written.thenCompose(done -> view.afterWrite()).thenCompose(seen -> DONE);
    }

    /** @param service null for the node, whose checks count for all services */
    private void requireWrite(ConsulRequest call, @Nullable ConsulService service) {
        call.user()
                .requireWrite(
                        service == null
                                ? KeyRange.prefix(Bytes.fromUtf8(keys.rootPrefix()))
                                : KeyRange.single(Bytes.fromUtf8(keys.key(
                                        service.name(),
                                        DiscoveryKeys.KeyType.INSTANCE,
                                        ConsulInstance.idInRegistry(local.node(), service.id())))));
    }

    private String writable(ConsulRequest call, String serviceId) {
        requireWrite(
                call,
                local.find(serviceId)
                        .orElseThrow(() -> unknownService(serviceId))
                        .service());
        return serviceId;
    }

    private static RefusedException unknownService(String id) {
        return new RefusedException(404, "No service registered with ID \"" + id + "\" on this agent");
    }

    private CompletableFuture<?> register(ConsulRequest call) {
        JsonFields fields = call.body();
        if (Stream.of("Kind", "Connect", "Proxy", "SocketPath").anyMatch(fields::has)) {
            throw ConsulApi.unsupported("connect");
        }
        Stream.of("Namespace", "Partition").forEach(name -> ConsulRequest.requireDefault(name, fields.text(name)));
        ConsulService service = ConsulService.parse(fields);
        List<JsonFields> given = Stream.concat(Stream.of(fields.object("Check")), fields.objects("Checks").stream())
                .filter(check -> !check.isEmpty())
                .toList();
        Stream.of("Token", "Locality").forEach(fields::value);
        fields.refuseOthers();
        List<CheckDefinition> checks = new ArrayList<>();
        for (JsonFields check : given) {
            String id = "service:" + service.id() + (given.size() > 1 ? ":" + (checks.size() + 1) : "");
            checks.add(CheckDefinition.parse(check, id, "Service '" + service.name() + "' check", false));
        }
        requireWrite(call, service);
        local.find(service.id()).ifPresent(before -> requireWrite(call, before.service()));
        return local.register(service, checks, !call.flag("replace-existing-checks"));
    }

    private CompletableFuture<?> registerCheck(ConsulRequest call) {
        JsonFields fields = call.body();
        String name = fields.text("Name");
        require(!name.isEmpty(), "Missing check name");
        String owner = fields.text("ServiceID");
        return local.addCheck(writable(call, owner), CheckDefinition.parse(fields, name, name, owner.isEmpty()));
    }

    private CompletableFuture<?> maintain(ConsulRequest call, String id) {
        require(!call.text("enable").isEmpty(), "Missing value for enable");
        boolean isEnabled = call.flag("enable");
        Check check = Check.maintenance(writable(call, id), call.text("reason"));
        if (local.ownerOf(check.id()).isPresent() == isEnabled) {
            return DONE;
        }
        return isEnabled ? local.addCheck(id, CheckDefinition.fixed(check)) : local.removeCheck(id, check.id());
    }

    /** Spring registers again when it gets this status and these words. */
    private CompletableFuture<?> report(ConsulRequest call, Health health, String output) {
        String id = call.argument();
        boolean hasTtl = local.ownerOf(id)
                .flatMap(owner -> local.find(writable(call, owner)))
                .map(entry -> entry.checks().get(id))
                .filter(check -> !check.ttl().isZero())
                .isPresent();
        if (!hasTtl) {
            throw new RefusedException(500, "CheckID \"" + id + "\" does not have associated TTL");
        }
        return local.report(id, health, output);
    }

    Reply read(String route, ConsulRequest call) {
        ConsulInstance.Node node = local.node();
        return switch (route) {
            case "self" ->
                call.reply(object(
                                "Config",
                                object("Datacenter", node.site())
                                        .with("NodeName", node.name())
                                        .with("NodeID", node.id())
                                        .with("Revision", "")
                                        .with("Server", false)
                                        .with("Version", VERSION))
                        .with("DebugConfig", Map.of())
                        .with("Member", member())
                        .with("Stats", Map.of())
                        .with("Meta", ConsulInstance.Node.META)
                        .build());
            case "members" -> call.reply(JsonBuilder.toJson(List.of(member())));
            case "services" ->
                byId(
                        call,
                        "ID",
                        CatalogQuery.SERVICE,
                        services(call).map(entry -> serviceOf(entry).toJson()));
            case "checks" ->
                byId(call, "CheckID", CatalogQuery.CHECK, readable(call).flatMap(entry -> checksOf(entry).stream()));
            case "service/" -> {
                if (call.request().parameter("hash").isPresent()) {
                    throw new RefusedException(
                            501, "waiting for a hash isn't supported; wait for an index of /v1/health/service/NAME");
                }
                yield call.reply(services(call)
                        .map(AgentEndpoints::serviceOf)
                        .filter(service -> service.id().equals(call.argument()))
                        .findFirst()
                        .orElseThrow(() -> unknownService(call.argument()))
                        .toJson());
            }
            default -> health(call, route.equals("health/service/id/"));
        };
    }

    private JsonObject member() {
        ConsulInstance.Node node = local.node();
        return object("Name", node.name())
                .with("Addr", node.address())
                .with("Port", 0)
                .with("Status", 1)
                .with(
                        "Tags",
                        object("dc", node.site())
                                .with("id", node.id())
                                .with("role", "node")
                                .with("build", VERSION + ":")
                                .with("vsn", "2"))
                .build();
    }

    private Stream<Entry> readable(ConsulRequest call) {
        return local.entries().stream()
                .filter(entry -> entry.service() == null
                        || call.user()
                                .rights()
                                .mayRead(keys.servicePrefix(entry.service().name())));
    }

    private Stream<Entry> services(ConsulRequest call) {
        return readable(call).filter(entry -> entry.service() != null);
    }

    private static ConsulService serviceOf(Entry entry) {
        return Objects.requireNonNull(entry.service());
    }

    private List<JsonObject> checksOf(Entry entry) {
        return entry.states().stream()
                .map(check -> check.toJson(local.node().name(), entry.service(), 0, 0))
                .toList();
    }

    private static Reply byId(ConsulRequest call, String idField, JsonObject sample, Stream<JsonObject> items) {
        return call.replyBy(idField, items.filter(call.filter(sample)));
    }

    /** The status is the health, for load balancers that ask. */
    private Reply health(ConsulRequest call, boolean isById) {
        List<Entry> found = services(call)
                .filter(entry ->
                        (isById ? serviceOf(entry).id() : serviceOf(entry).name()).equals(call.argument()))
                .toList();
        Health worst =
                found.stream().map(this::healthOf).reduce(Health::orWorse).orElse(Health.FAILING);
        List<JsonObject> items = found.stream()
                .map(entry -> object("AggregatedStatus", Check.statusOf(healthOf(entry)))
                        .with("Service", serviceOf(entry).toJson())
                        .with("Checks", checksOf(entry))
                        .build())
                .toList();
        JsonElement json = !isById
                ? JsonBuilder.toJson(items)
                : items.isEmpty() ? object("AggregatedStatus", "critical").build() : items.get(0);
        Reply body = call.text("format").equals("text")
                        || call.request().header("Accept").startsWith("text/plain")
                ? Reply.of(200, "text/plain", Check.statusOf(worst).getBytes(StandardCharsets.UTF_8))
                : call.reply(json);
        int status = found.isEmpty() ? 404 : worst == Health.PASSING ? 200 : worst == Health.DEGRADED ? 429 : 503;
        return new Reply(status, body.headers(), body.body());
    }

    private Health healthOf(Entry entry) {
        return Stream.concat(entry.states().stream(), local.find(LocalServices.NODE).orElseThrow().states().stream())
                .map(Check::health)
                .reduce(Health.PASSING, Health::orWorse);
    }
}
