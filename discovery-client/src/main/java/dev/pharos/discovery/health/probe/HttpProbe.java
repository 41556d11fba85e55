package dev.pharos.discovery.health.probe;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * An immutable probe that sends an HTTP request. The probe follows no redirects and uses no proxy, unless the given
 * client does. Connections are reused, so add a {@link TcpProbe} to check that the server accepts new connections.
 *
 * @param healthyStatuses the status codes that pass. An empty set means all codes from 200 to 299
 * @param degradedStatuses the status codes that mean degraded
 * @param expectedBody a string that must occur in the first 16 KiB of the response for the probe to pass
 * @param reportsBody whether the reason of a result includes the beginning of the response
 */
public record HttpProbe(
        HttpRequest request,
        HttpClient client,
        Set<Integer> healthyStatuses,
        Set<Integer> degradedStatuses,
        String expectedBody,
        boolean reportsBody)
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

    /** Reads the beginning of a body. Unlike a read from a stream, the wait for it can be interrupted. */
    private static final class BodyStart implements HttpResponse.BodySubscriber<String> {
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
        private final CompletableFuture<String> text = new CompletableFuture<>();
        private volatile boolean isEnded;

        @Override
        public void onSubscribe(Flow.Subscription source) {
            subscription.complete(source);
            source.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(List<ByteBuffer> buffers) {
            for (ByteBuffer buffer : buffers) {
                byte[] part = new byte[Math.min(buffer.remaining(), MAX_BODY_BYTES - bytes.size())];
                buffer.get(part);
                bytes.writeBytes(part);
            }
            if (bytes.size() == MAX_BODY_BYTES) {
                text.complete(bytes.toString(UTF_8));
                stop();
            }
        }

        @Override
        public void onError(Throwable failure) {
            isEnded = true;
            text.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            isEnded = true;
            text.complete(bytes.toString(UTF_8));
        }

        @Override
        public CompletionStage<String> getBody() {
            return text;
        }

        /** Closes the connection if the body has not ended. */
        void stop() {
            if (!isEnded) {
                detach(subscription.thenAccept(Flow.Subscription::cancel));
            }
        }
    }

    public HttpProbe {
        healthyStatuses = Set.copyOf(healthyStatuses);
        degradedStatuses = Set.copyOf(degradedStatuses);
    }

    /** Creates a probe that sends a GET request. Status 429 (Too Many Requests) means degraded. */
    public static HttpProbe get(String url) {
        return of(HttpRequest.newBuilder(URI.create(url))
                .header("User-Agent", "pharos-health")
                .build());
    }

    public static HttpProbe of(HttpRequest request) {
        return new HttpProbe(request, SharedClient.CLIENT, Set.of(), Set.of(TOO_MANY_REQUESTS), "", true);
    }

    public HttpProbe withHeader(String name, String value) {
        HttpRequest copy = HttpRequest.newBuilder(request, (anyName, anyValue) -> true)
                .setHeader(name, value)
                .build();
        return new HttpProbe(copy, client, healthyStatuses, degradedStatuses, expectedBody, reportsBody);
    }

    /** Sends the request with this client, which may have certificates, a proxy or credentials. */
    public HttpProbe withClient(HttpClient other) {
        return new HttpProbe(request, other, healthyStatuses, degradedStatuses, expectedBody, reportsBody);
    }

    public HttpProbe withHealthyStatuses(Integer... statusCodes) {
        return new HttpProbe(request, client, Set.of(statusCodes), degradedStatuses, expectedBody, reportsBody);
    }

    public HttpProbe withDegradedStatuses(Integer... statusCodes) {
        return new HttpProbe(request, client, healthyStatuses, Set.of(statusCodes), expectedBody, reportsBody);
    }

    public HttpProbe withExpectedBody(String text) {
        return new HttpProbe(request, client, healthyStatuses, degradedStatuses, text, reportsBody);
    }

    /** Keeps the response body out of the results, for an address whose responses the readers must not see. */
    public HttpProbe withoutBodyInResults() {
        return new HttpProbe(request, client, healthyStatuses, degradedStatuses, expectedBody, false);
    }

    @Override
    public ProbeResult check() throws IOException, InterruptedException {
        BodyStart body = new BodyStart();
        try {
            HttpResponse<String> response = client.send(request, headers -> body);
            return evaluate(response.statusCode(), response.body());
        } catch (ConnectException unreachable) {
            // The exception has no message.
            return ProbeResult.failing(
                    "cannot connect to " + request.uri().getAuthority().replaceFirst(".*@", ""));
        } finally {
            body.stop();
        }
    }

    private ProbeResult evaluate(int statusCode, String body) {
        String status = "HTTP status " + statusCode;
        String excerpt = reportsBody && !body.isBlank() ? ": " + body : "";
        if (degradedStatuses.contains(statusCode)) {
            return ProbeResult.degraded(status + excerpt);
        }
        boolean isHealthy = healthyStatuses.isEmpty()
                ? statusCode >= 200 && statusCode <= 299
                : healthyStatuses.contains(statusCode);
        if (!isHealthy) {
            boolean isRedirect = statusCode / 100 == 3 && client.followRedirects() == Redirect.NEVER;
            return ProbeResult.failing(status + (isRedirect ? " (redirects are not followed)" : "") + excerpt);
        }
        return body.contains(expectedBody)
                ? ProbeResult.passing(status)
                : ProbeResult.failing(status + ", but the body does not contain \"" + expectedBody + "\"" + excerpt);
    }
}
