package dev.pharos.agent.compat.eureka;

import static dev.pharos.agent.compat.HttpStatusException.require;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.gson.JsonPrimitive;
import dev.pharos.agent.compat.CompatibilityServer;
import dev.pharos.agent.compat.GuardedView;
import dev.pharos.agent.compat.HttpStatusException;
import dev.pharos.agent.compat.JsonFields;
import dev.pharos.agent.compat.ResponseCache;
import dev.pharos.agent.compat.ResponseWriter;
import dev.pharos.agent.compat.User;
import dev.pharos.agent.compat.eureka.EurekaApplications.Entry;
import dev.pharos.agent.compat.eureka.EurekaApplications.State;
import dev.pharos.agent.compat.eureka.EurekaInstance.EurekaStatus;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.runtime.http.HttpService;
import dev.pharos.runtime.http.HttpService.Reply;
import dev.pharos.runtime.http.HttpService.Request;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Routes the requests of Eureka's API. Each caller sees the services that its user may read. */
public final class EurekaApi implements HttpService.Handler {
    private static final Pattern BASE = Pattern.compile("^/+eureka(/+v2)?/+");
    private static final Pattern SLASHES = Pattern.compile("/+");
    private static final Pattern TIME = Pattern.compile("\\d{1,18}");
    private static final int MAX_FORWARDED_CHARS = 100;
    private static final int MAX_CLIENTS = 100_000;
    /** A client fetches changes every 30 seconds, and Spring Cloud LoadBalancer caches them for another 35. */
    private static final Duration CLIENT_CACHE_TIME = Duration.ofSeconds(65);

    private final CompatibilityServer server;
    private final DiscoveryKeys keys;
    private final EurekaApplications applications;

    /**
     * The clients whose last fetch is still covered by the delta. Counts alone would miss a replaced instance. Many
     * clients can share an address, so a client is identified by its connection, unless a load balancer names it.
     */
    private final Cache<Object, Boolean> recentClients = Caffeine.newBuilder()
            .maximumSize(MAX_CLIENTS)
            .expireAfterWrite(EurekaApplications.DELTA_TIME.minusSeconds(10))
            .executor(Runnable::run)
            .build();

    /** Creates the API. Call it on the server's event loop. */
    public EurekaApi(CompatibilityServer server) {
        this.server = server;
        this.keys = server.registry().keys();
        this.applications = new EurekaApplications(server);
    }

    @Override
    public CompletableFuture<Reply> handle(Request request) {
        if (request.path().equals("/actuator/health")) {
            return applications.view().current().thenApply(ready -> Reply.json(200, "{\"status\":\"UP\"}"));
        }
        Matcher base = BASE.matcher(request.path());
        if (!base.find()) {
            throw unknownPath();
        }
        List<String> path = List.of(SLASHES.split(request.path().substring(base.end())));
        return server.user(request, "")
                .thenCompose(user -> request.method().equals("GET")
                        ? applications.current(user).thenCompose(state -> read(request, user, path, state))
                        : change(request, user, path));
    }

    private static HttpStatusException unknownPath() {
        return new HttpStatusException(
                404,
                "not found; this is the Eureka API, with paths such as /eureka/apps. The Pharos console is at /ui/"
                        + " on each member");
    }

    private CompletableFuture<Reply> read(Request request, User user, List<String> path, State state) {
        EurekaFormat format = request.header("Accept").contains("json") ? EurekaFormat.JSON : EurekaFormat.XML;
        Predicate<Entry> isReadable = entry -> user.permissions().mayRead(keys.servicePrefix(entry.source.service()));
        Supplier<Stream<Entry>> all = () -> state.instances().filter(isReadable);
        String name = path.size() > 1 ? path.get(1) : "";
        String forwardedFor = request.header("X-Forwarded-For");
        Object client = List.of(
                forwardedFor.isEmpty() || forwardedFor.length() > MAX_FORWARDED_CHARS
                        ? request.connection()
                        : forwardedFor,
                request.client(),
                user.permissions());
        boolean isDelta = path.equals(List.of("apps", "delta"));
        boolean isRecent = isDelta && recentClients.getIfPresent(client) != null && state.hasAllChanges();
        ResponseCache.Query query =
                new ResponseCache.Query(request, user, List.of(path, format, user.permissions(), isRecent), 0);
        Supplier<Reply> render;
        switch (isDelta ? "delta" : path.get(0) + "/" + (path.size() - 1)) {
            case "apps/0" -> render = () -> format.applications(all.get(), all.get(), 1);
            case "delta" ->
                render = () -> format.applications(
                        (isRecent ? state.changed().stream() : state.everything()).filter(isReadable),
                        all.get(),
                        state.version());
            case "vips/1", "svips/1" -> {
                Predicate<Entry> hasAddress =
                        entry -> entry.hasAddress(path.get(0).equals("vips") ? "vipAddress" : "secureVipAddress", name);
                render = () -> format.applications(
                        all.get().filter(hasAddress), all.get().filter(hasAddress), 1);
            }
            case "instances/1" -> render = () -> instance(all.get(), name, format);
            case "apps/1", "apps/2" -> {
                EurekaApplications.Application application =
                        state.byName().getOrDefault(GuardedView.fold(name), EurekaApplications.Application.NONE);
                if (application.instances().stream().noneMatch(isReadable)) {
                    user.requireRead(keys.servicePrefix(GuardedView.fold(name)));
                    return CompletableFuture.completedFuture(Reply.empty(404));
                }
                Stream<Entry> readable = application.instances().stream().filter(isReadable);
                render = () -> path.size() == 2
                        ? format.application(readable.toList())
                        : instance(readable, path.get(2), format);
                server.registry().acks().onLookup(name, CLIENT_CACHE_TIME);
                return server.responses().get(query, application.version(), render);
            }
            default -> throw unknownPath();
        }
        server.registry().acks().onLookupOfAll(CLIENT_CACHE_TIME);
        return server.responses().get(query, state.version(), render).thenApply(reply -> {
            if (isDelta || path.size() == 1) {
                recentClients.put(client, true);
            }
            return reply;
        });
    }

    private static Reply instance(Stream<Entry> entries, String id, EurekaFormat format) {
        return entries.filter(entry -> entry.source.id().equals(id))
                .findFirst()
                .map(format::instance)
                .orElse(Reply.empty(404));
    }

    private CompletableFuture<Reply> change(Request request, User user, List<String> path) {
        if (path.get(0).equals("peerreplication") || path.get(0).equals("asg")) {
            throw new HttpStatusException(
                    501,
                    "peer replication and auto scaling groups are not supported; see docs/use/eureka.md for how to"
                            + " migrate");
        }
        if (!path.get(0).equals("apps") || path.size() < 2 || path.size() > 4) {
            throw unknownPath();
        }
        String service = GuardedView.fold(path.get(1));
        if (path.size() == 2 && request.method().equals("POST")) {
            EurekaInstance instance = parse(request);
            require(
                    GuardedView.fold(instance.app()).equals(service),
                    "Mismatched appName, expecting " + path.get(1) + " but was " + instance.app());
            requireOwnAddresses(user, instance);
            return answer(new InstanceWriter(user, keys, service, instance.id()).register(instance), 204);
        }
        String action = request.method() + (path.size() > 2 ? " ID" : "") + (path.size() > 3 ? "/" + path.get(3) : "");
        if (!Set.of("PUT ID", "DELETE ID", "PUT ID/status", "DELETE ID/status", "PUT ID/metadata")
                .contains(action)) {
            throw new HttpStatusException(405, "method " + request.method() + " not allowed for this path");
        }
        InstanceWriter writer = new InstanceWriter(user, keys, service, path.get(2));
        return switch (action) {
            case "PUT ID" ->
                writer.heartbeat(applications.view().keys(), lastDirty(request))
                        .thenApply(isKnown -> Reply.empty(isKnown ? 200 : 404));
            case "DELETE ID" -> answer(writer.cancel(), 200);
            case "PUT ID/metadata" -> answer(writer.update(instance -> withMetadata(instance, request)), 200);
            default ->
                answer(applications.current(user).thenCompose(state -> setStatus(request, user, path, state)), 200);
        };
    }

    /** The view enforces this, because a user can also write its keys directly. This check informs the caller. */
    private void requireOwnAddresses(User user, EurekaInstance instance) {
        String service = GuardedView.fold(instance.app());
        if (!user.isGuest()
                && !instance.limitedTo(applications.allowedAddresses(service)).equals(instance)) {
            throw new HttpStatusException(
                    403,
                    "Permission denied: a vipAddress must be the name of the application; to allow other addresses,"
                            + " run pharos services settings " + service + " " + EurekaApplications.ADDRESSES
                            + "=NAME,NAME");
        }
    }

    private CompletableFuture<Reply> answer(CompletableFuture<Boolean> change, int status) {
        return change.thenCompose(isKnown -> isKnown
                ? applications.view().afterWrite().thenApply(seen -> Reply.empty(status))
                : CompletableFuture.completedFuture(
                        Reply.text(404, "no such instance was registered through the Eureka API")));
    }

    private static EurekaInstance parse(Request request) {
        String body = request.body().toUtf8();
        return EurekaInstance.parse(
                (body.stripLeading().startsWith("<") ? EurekaXml.parse(body) : JsonFields.parse(body))
                        .object("instance"));
    }

    private static long lastDirty(Request request) {
        String text = request.parameter("lastDirtyTimestamp").orElse("0");
        require(TIME.matcher(text).matches(), "lastDirtyTimestamp must be a timestamp in milliseconds");
        return Long.parseLong(text);
    }

    private static EurekaInstance withMetadata(EurekaInstance instance, Request request) {
        Map<String, String> metadata = instance.metadata();
        request.query().forEach((key, values) -> metadata.put(key, values.get(0)));
        return EurekaInstance.parse(new JsonFields(
                instance.with("metadata", metadata).with("actionType", "ADDED").json()));
    }

    /**
     * An instance that was registered through this API stores the override in its own key, so the application may set
     * it, and it is deleted with the instance. Any other instance gets an operator's override.
     */
    private CompletableFuture<Boolean> setStatus(Request request, User user, List<String> path, State state) {
        boolean isSet = request.method().equals("PUT");
        String value = request.parameter("value").orElse(isSet ? "" : "UNKNOWN");
        EurekaStatus status = EurekaStatus.parse(value);
        require(status.name().equalsIgnoreCase(value), "value must be one of " + List.of(EurekaStatus.values()));
        long lastDirty = lastDirty(request);
        String name = GuardedView.fold(path.get(1));
        Optional<ServiceInstance> other = Stream.ofNullable(state.byName().get(name))
                .flatMap(application -> application.instances().stream().map(entry -> entry.source))
                .filter(instance -> instance.id().equals(path.get(2))
                        && instance.site().equals(SiteShare.LOCAL)
                        && EurekaInstance.asRegistered(instance).isEmpty())
                .findFirst();
        InstanceWriter writer = new InstanceWriter(
                user, keys, other.map(ServiceInstance::service).orElse(name), path.get(2));
        boolean isBack = !isSet || status == EurekaStatus.UP;
        if (other.isPresent()) {
            return writer.override(isBack ? Optional.empty() : Optional.of(InstanceStatus.MAINTENANCE));
        }
        CompletableFuture<Boolean> cleared =
                isBack && writer.mayClearOverride(applications.view().keys())
                        ? writer.override(Optional.empty())
                        : CompletableFuture.completedFuture(true);
        return cleared.thenCompose(done -> writer.update(instance ->
                (isSet ? instance.status() == status : instance.override() == EurekaStatus.UNKNOWN)
                        ? instance
                        : instance.withStatus(status, isSet ? status : EurekaStatus.UNKNOWN)
                                .with("lastDirtyTimestamp", Long.toString(Math.max(lastDirty, instance.lastDirty())))
                                .with("actionType", "MODIFIED")));
    }

    /** Renders Eureka's responses from the texts of their instances. Thread-safe. */
    private enum EurekaFormat {
        JSON,
        XML;

        Reply instance(Entry entry) {
            ResponseWriter text = new ResponseWriter();
            text.write(this == JSON ? "{\"instance\":" + entry.json() + "}" : entry.xml());
            return reply(text);
        }

        Reply application(List<Entry> entries) {
            ResponseWriter text = new ResponseWriter();
            text.write(this == JSON ? "{\"application\":" : "");
            write(entries, text);
            text.write(this == JSON ? "}" : "");
            return reply(text);
        }

        /** @param counted all instances that the client should have afterwards */
        Reply applications(Stream<Entry> listed, Stream<Entry> counted, long version) {
            String hash = counted
                    .collect(Collectors.groupingBy(entry -> entry.status.name(), TreeMap::new, Collectors.counting()))
                    .entrySet()
                    .stream()
                    .map(count -> count.getKey() + "_" + count.getValue() + "_")
                    .collect(Collectors.joining());
            return ResponseWriter.renderTruncating(
                    listed.toList(),
                    entry -> entry.source.service(),
                    entry -> textOf(entry).length(),
                    entries -> applications(entries.stream(), hash, version));
        }

        private Reply applications(Stream<Entry> listed, String hash, long version) {
            ResponseWriter text = new ResponseWriter();
            String start = this == JSON
                    ? "{\"applications\":{\"versions__delta\":\"%d\",\"apps__hashcode\":\"%s\",\"application\":["
                    : "<applications><versions__delta>%d</versions__delta><apps__hashcode>%s</apps__hashcode>";
            text.write(start.formatted(version, hash));
            String separator = "";
            for (List<Entry> entries : listed.collect(
                            Collectors.groupingBy(entry -> entry.app, TreeMap::new, Collectors.toList()))
                    .values()) {
                text.write(separator);
                write(entries, text);
                separator = this == JSON ? "," : "";
            }
            text.write(this == JSON ? "]}}" : "</applications>");
            return reply(text);
        }

        private void write(List<Entry> entries, ResponseWriter text) {
            JsonPrimitive name = new JsonPrimitive(entries.get(0).app);
            Stream<String> instances = entries.stream().map(this::textOf);
            if (this == JSON) {
                text.writeAll("{\"name\":" + name + ",\"instance\":[", instances, ",", "]}");
            } else {
                text.writeAll("<application>" + EurekaXml.write("name", name), instances, "", "</application>");
            }
        }

        private String textOf(Entry entry) {
            return this == JSON ? entry.json() : entry.xml();
        }

        private Reply reply(ResponseWriter text) {
            return text.toReply(this == JSON ? "application/json" : "application/xml");
        }
    }
}
