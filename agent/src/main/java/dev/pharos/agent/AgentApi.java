package dev.pharos.agent;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.pharos.agent.dns.DnsResponder;
import dev.pharos.agent.dns.DnsZone;
import dev.pharos.agent.dns.SiteIndexes;
import dev.pharos.agent.etcd.EtcdProxy;
import dev.pharos.agent.registration.ServiceDefinitionDirectory;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.runtime.http.HttpService;
import dev.pharos.runtime.http.HttpService.Reply;
import dev.pharos.runtime.http.HttpService.Request;
import dev.pharos.runtime.process.ToolMetrics;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serves the agent's health, metrics and registrations. The API has no authentication, so it only listens on loopback.
 * Thread-safe.
 */
final class AgentApi implements AutoCloseable {
    private static final String SERVICES = "/v1/services";
    private static final int THREADS = 4;
    private static final int METRICS_SECONDS = 5;
    private static final int MAX_WAITING_REQUESTS = 256;

    private final Sources sources;
    private final HttpService server;
    private final ExecutorService threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING_REQUESTS),
            new DefaultThreadFactory("api", true));

    /**
     * What the API shows.
     *
     * @param files the service definition files
     * @param registered supplies the services that were registered through the Consul API
     * @param sites the services of this agent's own site, and its links
     */
    record Sources(
            ServiceDefinitionDirectory files,
            Supplier<List<ServiceDefinitionDirectory.Status>> registered,
            SiteIndexes sites,
            ToolMetrics metrics,
            Optional<EtcdProxy> proxy) {

        /** Declares the metrics of the agent's state. Call it once. */
        void addMetrics() {
            metrics.add("registry_age_seconds", "Seconds since the registry last responded.", this::registryAgeSeconds);
            metrics.add(
                    "rejections",
                    "Registrations and reads of the agent that the cluster currently rejects.",
                    () -> rejections().size());
            metrics.add(
                    "definitions_with_problems",
                    "Service definitions that are invalid or cannot be registered.",
                    this::definitionsWithProblems);
        }

        /** Returns the rejections of the agent's own user only, so other users cannot make the agent look unhealthy. */
        private List<String> rejections() {
            List<String> rejections = new ArrayList<>();
            sites.local()
                    .followed()
                    .rejection()
                    .ifPresent(
                            reason -> rejections.add("the cluster denies the agent access to the registry: " + reason));
            files.statuses().stream()
                    .filter(status -> status.state().equals("rejected"))
                    .forEach(status -> rejections.add(status.label() + ": " + status.problem()));
            proxy.ifPresent(proxy -> rejections.addAll(proxy.rejections()));
            return rejections;
        }

        private double registryAgeSeconds() {
            Duration age = sites.local().age();
            return age.equals(DnsZone.NEVER_FILLED) ? Double.POSITIVE_INFINITY : (double) age.toSeconds();
        }

        private double definitionsWithProblems() {
            return (double) Stream.concat(files.statuses().stream(), registered.get().stream())
                    .filter(status -> !status.problem().isEmpty())
                    .count();
        }
    }

    /**
     * Starts to listen.
     *
     * @throws IOException if the address can't be used
     */
    AgentApi(InetSocketAddress address, Sources sources) throws IOException {
        if (!address.getAddress().isLoopbackAddress()) {
            throw new IOException(
                    "this API has no authentication, so it only listens on a loopback address such as 127.0.0.1");
        }
        this.sources = sources;
        this.server = new HttpService(
                address, connection -> {}, request -> CompletableFuture.supplyAsync(() -> reply(request), threads));
    }

    private Reply reply(Request request) {
        return switch (request.method() + " " + request.path()) {
            case "GET /health" -> health();
            case "GET /metrics" -> metrics();
            case "GET " + SERVICES -> list();
            default ->
                Reply.text(
                        404,
                        "not found; this API serves GET /health, /metrics and /v1/services. To register a service,"
                                + " add a file to --services-dir or use the Consul API at --consul-addr");
        };
    }

    private Reply list() {
        JsonArray services = new JsonArray();
        sources.files().statuses().forEach(status -> services.add(toJson(status, "file")));
        sources.registered().get().forEach(status -> services.add(toJson(status, "consul")));
        Gson gson = new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();
        return Reply.json(200, gson.toJson(services));
    }

    private static JsonObject toJson(ServiceDefinitionDirectory.Status status, String source) {
        JsonObject json = new JsonObject();
        json.addProperty("definition", status.label());
        json.addProperty("source", source);
        json.addProperty("state", status.state());
        status.instance().ifPresent(instance -> {
            json.addProperty("service", instance.service());
            json.addProperty("id", instance.id());
            json.addProperty("status", instance.status().text());
            json.addProperty("health", instance.attributes().metadata().get(InstanceAttributes.HEALTH));
        });
        json.addProperty("problem", status.problem().isEmpty() ? null : status.problem());
        return json;
    }

    private Reply health() {
        List<String> rejections = sources.rejections();
        if (!rejections.isEmpty()) {
            String others = rejections.size() > 1 ? " (and " + (rejections.size() - 1) + " more)" : "";
            return Reply.text(503, rejections.get(0) + others);
        }
        Duration age = sources.sites().local().age();
        if (age.equals(DnsZone.NEVER_FILLED)) {
            return Reply.text(503, "the registry has not responded yet");
        }
        return age.compareTo(DnsResponder.STALE_AFTER) > 0
                ? Reply.text(503, "the registry last responded " + age.toSeconds() + " s ago")
                : Reply.text(200, staleCopies().orElse("ok"));
    }

    /** The status stays 200, because all agents have the same copies, and a restart or another agent would not help. */
    private Optional<String> staleCopies() {
        return sources.sites()
                .links()
                .filter(link -> link.state() == SiteLink.State.STALE || link.state() == SiteLink.State.DROPPED)
                .map(link -> "stale: the copy of " + link.prefix() + " from the site " + link.site() + " is "
                        + link.describe(Instant.now()))
                .reduce((one, other) -> one + "\n" + other);
    }

    private Reply metrics() {
        String ofProxy = sources.proxy()
                .map(proxy -> proxy.metrics()
                        .completeOnTimeout("", METRICS_SECONDS, TimeUnit.SECONDS)
                        .join())
                .orElse("");
        return Reply.metrics(sources.metrics().text() + ofProxy);
    }

    @Override
    public void close() {
        server.close();
        threads.shutdownNow();
    }
}
