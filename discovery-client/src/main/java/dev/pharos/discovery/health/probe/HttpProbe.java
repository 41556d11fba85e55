package dev.pharos.discovery.health.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Set;

/**
 * Sends an HTTP request. Redirects aren't followed, and no proxy is used, unless the given client does so. Connections
 * are reused; add a {@link TcpProbe} if it matters that new ones are accepted. Immutable.
 *
 * @param healthyStatuses the status codes that pass; empty for all from 200 to 299
 * @param degradedStatuses the status codes that mean degraded
 * @param expectedBody text that must be in the first 16 KiB of a passing response
 */
public record HttpProbe(
        HttpRequest request,
        HttpClient client,
        Set<Integer> healthyStatuses,
        Set<Integer> degradedStatuses,
        String expectedBody)
        implements Probe {
    private static final int MAX_BODY_BYTES = 16 * 1024;
    private static final int TOO_MANY_REQUESTS = 429;

    /** Created on first use, and shared by all probes, since each client has a thread of its own. */
    private static final class SharedClient {
        static final HttpClient CLIENT = HttpClient.newBuilder()
                .version(Version.HTTP_1_1)
                .followRedirects(Redirect.NEVER)
                .proxy(HttpClient.Builder.NO_PROXY)
                .build();
    }

    public HttpProbe {
        healthyStatuses = Set.copyOf(healthyStatuses);
        degradedStatuses = Set.copyOf(degradedStatuses);
    }

    /** Sends a GET request; 429 (too many requests) means degraded. */
    public static HttpProbe get(String url) {
        return of(HttpRequest.newBuilder(URI.create(url))
                .header("User-Agent", "pharos-health")
                .build());
    }

    public static HttpProbe of(HttpRequest request) {
        return new HttpProbe(request, SharedClient.CLIENT, Set.of(), Set.of(TOO_MANY_REQUESTS), "");
    }

    public HttpProbe withHeader(String name, String value) {
        HttpRequest copy = HttpRequest.newBuilder(request, (known, its) -> true)
                .setHeader(name, value)
                .build();
        return new HttpProbe(copy, client, healthyStatuses, degradedStatuses, expectedBody);
    }

    /** Sends the request with this client, which may have certificates, a proxy or credentials. */
    public HttpProbe withClient(HttpClient other) {
        return new HttpProbe(request, other, healthyStatuses, degradedStatuses, expectedBody);
    }

    public HttpProbe withHealthyStatuses(Integer... statusCodes) {
        return new HttpProbe(request, client, Set.of(statusCodes), degradedStatuses, expectedBody);
    }

    public HttpProbe withDegradedStatuses(Integer... statusCodes) {
        return new HttpProbe(request, client, healthyStatuses, Set.of(statusCodes), expectedBody);
    }

    public HttpProbe withExpectedBody(String text) {
        return new HttpProbe(request, client, healthyStatuses, degradedStatuses, text);
    }

    @Override
    public ProbeResult check() throws IOException, InterruptedException {
        try {
            HttpResponse<InputStream> response = client.send(request, BodyHandlers.ofInputStream());
            try (InputStream body = response.body()) {
                return evaluate(response.statusCode(), new String(body.readNBytes(MAX_BODY_BYTES), UTF_8));
            }
        } catch (ConnectException unreachable) {
            // The exception has no message.
            return ProbeResult.failing(
                    "no connection to " + request.uri().getAuthority().replaceFirst(".*@", ""));
        }
    }

    private ProbeResult evaluate(int statusCode, String body) {
        if (degradedStatuses.contains(statusCode)) {
            return ProbeResult.degraded("answer " + statusCode + " " + body);
        }
        boolean isHealthy = healthyStatuses.isEmpty()
                ? statusCode >= 200 && statusCode <= 299
                : healthyStatuses.contains(statusCode);
        if (!isHealthy) {
            return ProbeResult.failing("answer " + statusCode + " " + body);
        }
        return body.contains(expectedBody)
                ? ProbeResult.passing("answer " + statusCode)
                : ProbeResult.failing("answer " + statusCode + " without \"" + expectedBody + "\": " + body);
    }
}
