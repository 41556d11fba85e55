package dev.pharos.agent.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pharos.agent.dns.DnsResponder;
import dev.pharos.agent.dns.DnsZone;
import dev.pharos.agent.dns.ServiceIndex;
import dev.pharos.agent.listen.MonitoringPages;
import dev.pharos.agent.proxy.EtcdProxy;
import dev.pharos.agent.registration.ServiceDefinitionFolder;
import dev.pharos.discovery.model.InstanceAttributes;
import dev.pharos.wire.dns.HostHeader;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The HTTP API for the programs on this machine. It has no users, so it only listens on loopback. Thread-safe. */
public final class AgentApi implements AutoCloseable {
    private static final String SERVICES = "/v1/services";
    private static final int THREADS = 4;
    private static final int METRICS_SECONDS = 5;
    private static final int MAX_WAITING_REQUESTS = 256;

    private final Sources sources;
    private final HttpServer server;
    private final ExecutorService threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_WAITING_REQUESTS),
            new DefaultThreadFactory("http", true));

    /**
     * What the API shows and changes.
     *
     * @param files the definitions of the operator, which it only lists
     * @param saved the definitions that it has been given
     * @param index the services of this agent's own datacenter
     */
    public record Sources(
            ServiceDefinitionFolder files,
            ServiceDefinitionFolder saved,
            ServiceIndex index,
            DnsResponder dns,
            Optional<EtcdProxy> proxy) {}

    private record Reply(int status, String contentType, String body) {
        static Reply text(int status, String line) {
            return new Reply(status, "text/plain; charset=utf-8", line + "\n");
        }
    }

    /**
     * Starts to listen.
     *
     * @throws IOException if the address can't be used
     */
    public AgentApi(InetSocketAddress address, Sources sources) throws IOException {
        if (!address.getAddress().isLoopbackAddress()) {
            throw new IOException("the API has no users, so it only listens on loopback addresses such as 127.0.0.1");
        }
        this.sources = sources;
        this.server = HttpServer.create(address, 0);
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Reply reply = reply(exchange);
            byte[] body = reply.body().getBytes(UTF_8);
            exchange.getResponseHeaders().set("Content-Type", reply.contentType());
            exchange.sendResponseHeaders(reply.status(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Reply reply(HttpExchange exchange) {
        // A web page in a browser on this machine could otherwise register addresses of its choice.
        Headers headers = exchange.getRequestHeaders();
        if (!HostHeader.isLocal(headers.getFirst("Host")) || headers.containsKey("Origin")) {
            return Reply.text(403, MonitoringPages.FOR_PROGRAMS);
        }
        String path = exchange.getRequestURI().getPath();
        boolean isService = path.startsWith(SERVICES + "/");
        String label = isService ? path.substring(SERVICES.length() + 1) : "";
        try {
            return switch (exchange.getRequestMethod() + " " + (isService ? SERVICES + "/NAME" : path)) {
                case "GET /health" -> health();
                case "GET /metrics" -> metrics();
                case "GET " + SERVICES -> list();
                case "PUT " + SERVICES + "/NAME" -> put(label, exchange.getRequestBody());
                case "DELETE " + SERVICES + "/NAME" ->
                    sources.saved().delete(label)
                            ? Reply.text(202, "deregistering " + label)
                            : Reply.text(
                                    404,
                                    label + " wasn't registered through this API; if a file defines it, remove that");
                default ->
                    Reply.text(
                            404,
                            "this API has GET /health, GET /metrics, GET /v1/services,"
                                    + " and PUT and DELETE /v1/services/NAME");
            };
        } catch (IllegalArgumentException invalid) {
            return Reply.text(400, String.valueOf(invalid.getMessage()));
        } catch (IOException failure) {
            return Reply.text(500, "can't save the change in the agent's --data-dir: " + failure);
        }
    }

    private Reply put(String label, InputStream body) throws IOException {
        byte[] definition = body.readNBytes(ServiceDefinitionFolder.MAX_DEFINITION_BYTES + 1);
        if (definition.length > ServiceDefinitionFolder.MAX_DEFINITION_BYTES) {
            return Reply.text(413, "a definition may have " + ServiceDefinitionFolder.MAX_DEFINITION_BYTES + " bytes");
        }
        sources.saved().put(label, new String(definition, UTF_8));
        return Reply.text(202, "saved " + label + "; GET /v1/services shows its state");
    }

    private Reply list() {
        JsonArray services = new JsonArray();
        sources.files().statuses().forEach(status -> services.add(toJson(status, "file")));
        sources.saved().statuses().forEach(status -> services.add(toJson(status, "api")));
        return new Reply(
                200,
                "application/json",
                new GsonBuilder()
                                .setPrettyPrinting()
                                .disableHtmlEscaping()
                                .create()
                                .toJson(services) + "\n");
    }

    private static JsonObject toJson(ServiceDefinitionFolder.Status status, String source) {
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
        Optional<String> refusal = sources.index().refusal();
        if (refusal.isPresent()) {
            return Reply.text(503, "the registry refuses the agent: " + refusal.get());
        }
        Duration age = sources.index().age();
        if (age.equals(DnsZone.NEVER_FILLED)) {
            return Reply.text(503, "the registry has not answered yet");
        }
        return age.compareTo(DnsResponder.STALE_AFTER) > 0
                ? Reply.text(503, "the registry last answered " + age.toSeconds() + " s ago")
                : Reply.text(200, "ok");
    }

    private Reply metrics() {
        Duration age = sources.index().age();
        List<String> lines = new ArrayList<>(List.of(
                "# TYPE pharos_agent_registry_age_seconds gauge",
                "pharos_agent_registry_age_seconds "
                        + (age.equals(DnsZone.NEVER_FILLED) ? "+Inf" : Long.toString(age.toSeconds())),
                "# TYPE pharos_agent_dns_responses_total counter"));
        sources.dns()
                .responseCounts()
                .forEach((rcode, count) ->
                        lines.add("pharos_agent_dns_responses_total{rcode=\"" + rcode + "\"} " + count));
        long troubled = Stream.concat(sources.files().statuses().stream(), sources.saved().statuses().stream())
                .filter(status -> !status.problem().isEmpty())
                .count();
        lines.addAll(List.of(
                "# TYPE pharos_agent_definitions_with_problems gauge",
                "pharos_agent_definitions_with_problems " + troubled));
        sources.proxy()
                .ifPresent(proxy -> lines.addAll(proxy.metrics()
                        .completeOnTimeout(List.of(), METRICS_SECONDS, TimeUnit.SECONDS)
                        .join()));
        return Reply.text(200, String.join("\n", lines));
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
