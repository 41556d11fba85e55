package dev.pharos.server.http;

import dev.pharos.server.http.exchange.CompleteHttpResponse;
import dev.pharos.server.http.exchange.HttpServerExchange;
import dev.pharos.server.http.exchange.RequestHead;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;

/**
 * The host whitelist and the allowed CORS origins. {@code *} allows all.
 *
 * @param hosts host names that requests may use; empty allows all
 * @param origins origins whose pages may read responses
 * @param namesUser whether a client certificate names a user; the gateway refuses such clients, as in etcd
 */
public record HttpAccessPolicy(Set<String> hosts, Set<String> origins, Predicate<SSLSession> namesUser) {
    private static final String ALL = "*";

    public HttpAccessPolicy {
        hosts = Set.copyOf(hosts);
        origins = Set.copyOf(origins);
    }

    public HttpAccessPolicy(Set<String> hosts, Set<String> origins) {
        this(hosts, origins, session -> false);
    }

    public static HttpAccessPolicy allowAll() {
        return new HttpAccessPolicy(Set.of(ALL), Set.of(ALL));
    }

    boolean allowsHost(String host) {
        return hosts.isEmpty() || hosts.contains(ALL) || hosts.contains(host);
    }

    static CompleteHttpResponse misdirected(String host) {
        return CompleteHttpResponse.error(
                421,
                "The host \"" + host + "\" of this request is not allowed by this server.\n\n"
                        + "To fix this, do one of the following:\n"
                        + "- use TLS, which accepts every host;\n"
                        + "- add the host to the server's list: --host-whitelist \"" + host + "\".\n\n"
                        + "The list protects against DNS rebinding (CVE-2018-5702).\n");
    }

    void addCorsHeaders(HttpServerExchange exchange) {
        allowedOrigin(exchange.head()).ifPresent(origin -> {
            exchange.addHeader("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE");
            exchange.addHeader("Access-Control-Allow-Origin", origin);
            exchange.addHeader("Access-Control-Allow-Headers", "accept, content-type, authorization");
        });
    }

    private Optional<String> allowedOrigin(RequestHead head) {
        return origins.contains(ALL) ? Optional.of(ALL) : head.header("Origin").filter(origins::contains);
    }
}
