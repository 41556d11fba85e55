package dev.pharos.cli.pharos.operate;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.pharos.cli.pharos.operate.Diagnosis.Remedy;
import dev.pharos.cli.pharos.services.ConsoleApiClient;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Checks an agent through its HTTP API: its contact with the cluster, its registrations, and its links. */
record AgentCheck(String address, Duration timeout, Diagnosis diagnosis) {
    static final String DEFAULT_ADDRESS = "127.0.0.1:23780";

    private static final Pattern BROKEN_LINK =
            Pattern.compile("(?m)^pharos_agent_link_state\\{prefix=\"(.*)\",site=\"(.*)\",state=\"(stale|dropped)\"}");

    private static final Pattern MEMORY =
            Pattern.compile("(?m)^pharos_agent_memory_(limit_)?bytes\\{part=\"(.*)\"} (\\d+)$");
    private static final Pattern TRUNCATED =
            Pattern.compile("(?m)^pharos_agent_service_truncated\\{service=\"(.*)\"} 1$");

    void run() throws InterruptedException {
        HttpClient http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(timeout)
                .build();
        try {
            List<JsonElement> services = JsonParser.parseString(
                            get(http, "/v1/services").body())
                    .getAsJsonArray()
                    .asList();
            HttpResponse<String> health = get(http, "/health");
            services.forEach(service -> check(service.getAsJsonObject()));
            boolean isReported = services.stream()
                    .anyMatch(service -> health.body()
                            .startsWith(ConsoleApiClient.text(service.getAsJsonObject(), "definition") + ": "));
            if (health.statusCode() != 200 && !isReported) {
                diagnosis.add(
                        "agent-unhealthy",
                        true,
                        "The cluster does not respond to the agent, or rejects its requests",
                        health.body().strip(),
                        new Remedy(
                                "Check the agent's --endpoints and its user's permissions, then check the cluster:",
                                "pharos doctor"));
            }
            String metrics = get(http, "/metrics").body();
            checkLinks(metrics);
            checkMemory(metrics);
            diagnosis.checked.add("the agent at " + address + ", with " + services.size() + " definitions");
        } catch (IOException | JsonParseException | IllegalStateException failure) {
            diagnosis.add(
                    "agent-unreachable",
                    true,
                    "No agent responds at " + address,
                    describe(failure),
                    new Remedy(
                            "Pass the agent's --http-addr as --agent, or start the agent:",
                            "systemctl start pharos-agent"));
        }
    }

    private static String describe(Exception failure) {
        if (failure instanceof ConnectException) {
            return "nothing is listening at this address";
        }
        return failure instanceof IOException
                ? failure.toString()
                : "this address is not an agent's --http-addr, which is " + DEFAULT_ADDRESS + " by default";
    }

    private HttpResponse<String> get(HttpClient http, String path) throws IOException, InterruptedException {
        URI url = URI.create("http://" + address.replaceAll("^http://|/$", "").replaceFirst("^:", "127.0.0.1:") + path);
        return http.send(HttpRequest.newBuilder(url).timeout(timeout).build(), HttpResponse.BodyHandlers.ofString());
    }

    private void check(JsonObject service) {
        String name = ConsoleApiClient.text(service, "definition");
        String state = ConsoleApiClient.text(service, "state");
        Remedy log = new Remedy("The agent keeps retrying. See its log for details:", "journalctl -u pharos-agent");
        if (service.has("problem")) {
            String problem = ConsoleApiClient.text(service, "problem");
            Remedy grant =
                    new Remedy("Allow the agent to register the service:", "pharos apps add AGENT --registers SERVICE");
            diagnosis.add(
                    "definition-problem",
                    state.equals("rejected"),
                    "The definition " + name + " has a problem, and is " + state,
                    problem,
                    problem.contains("permission denied") ? grant : log);
        } else if (ConsoleApiClient.text(service, "status").equals("failing")) {
            diagnosis.add(
                    "check-failing",
                    false,
                    "The health check of " + name + " is failing, so the instance receives no calls",
                    "",
                    new Remedy("Start or fix the application. The agent's log has the check's result:", log.command()));
        }
    }

    private void checkLinks(String metrics) {
        diagnosis.files.put("agent-metrics.txt", metrics);
        BROKEN_LINK
                .matcher(metrics)
                .results()
                .forEach(link -> diagnosis.add(
                        "link-stale",
                        false,
                        "The copy of " + link.group(1) + " from site " + link.group(2) + " is " + link.group(3),
                        "",
                        new Remedy("Check that agents with --import can reach the other site:", "pharos sites list")));
    }

    private void checkMemory(String metrics) {
        Map<String, Long> used = new HashMap<>();
        MEMORY.matcher(metrics).results().forEach(sample -> {
            long bytes = Long.parseLong(sample.group(3));
            if (sample.group(1) == null) {
                used.put(sample.group(2), bytes);
            } else {
                diagnosis.memory.add(
                        sample.group(2).equals("total") ? 0 : diagnosis.memory.size(),
                        new Diagnosis.MemoryPart(
                                "the agent", sample.group(2), used.getOrDefault(sample.group(2), 0L), bytes));
            }
        });
        TRUNCATED
                .matcher(metrics)
                .results()
                .forEach(service -> diagnosis.add(
                        "service-truncated",
                        false,
                        "The agent ignores some instances of the service " + service.group(1),
                        "The records of the service exceed its share of the agent's memory.",
                        new Remedy(
                                "Register fewer or smaller instances, or give the agent a larger heap."
                                        + " To list the instances:",
                                "pharos services list " + service.group(1).replaceAll("[^\\w.-]", "?"))));
    }
}
