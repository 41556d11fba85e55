package dev.pharos.discovery.http;

import dev.pharos.formats.registry.ServiceInstance;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A request whose host is the name of a service.
 *
 * @param startedNanos when the caller sent it, on the monotonic clock
 */
record ServiceHttpRequest(HttpRequest request, long startedNanos) {
    /** @throws IllegalArgumentException if the URL has a port, since that comes from the registry */
    static ServiceHttpRequest of(HttpRequest request) {
        if (request.uri().getPort() >= 0) {
            throw new IllegalArgumentException(
                    "the host is the name of a service, and the port comes from the registry; remove the port from "
                            + request.uri());
        }
        return new ServiceHttpRequest(request, System.nanoTime());
    }

    String service() {
        return request.uri().getHost();
    }

    /** Returns the rest of the timeout; empty if the request has none. */
    Optional<Duration> timeLeft() {
        return request.timeout().map(all -> all.minusNanos(System.nanoTime() - startedNanos));
    }

    /** Returns the request to one instance, with the rest of the timeout. */
    HttpRequest forInstance(ServiceInstance instance) {
        HttpRequest.Builder copy =
                HttpRequest.newBuilder(request, (name, value) -> true).uri(uriOf(instance));
        timeLeft().ifPresent(copy::timeout);
        return copy.build();
    }

    private URI uriOf(ServiceInstance instance) {
        URI uri = request.uri();
        String scheme = uri.getScheme();
        String address = instance.ports().containsKey(scheme) ? instance.address(scheme) : instance.address();
        return URI.create(scheme + "://" + address + uri.getRawPath() + querySuffix(uri.getRawQuery()));
    }

    private static String querySuffix(@Nullable String query) {
        return query == null ? "" : "?" + query;
    }
}
