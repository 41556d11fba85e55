package dev.pharos.server.api.http;

import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.network.http.RequestHead;
import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;

/**
 * Prevents web pages from calling a member through a visitor's browser. A cross-origin request is detected by its
 * {@code Origin} header. DNS rebinding, where a site makes its name resolve to the member, is detected by that name in
 * {@code Host}; with TLS, the site would need a certificate. In each set, {@code *} matches everything.
 *
 * @param hosts the only host names that requests without TLS may use; if empty, loopback listeners accept only the
 *     member's own names
 * @param ownHosts names in lower case that no web site has, besides {@code localhost} and IP addresses
 * @param origins the other sites whose pages may call, as browsers write them
 * @param namesUser whether a client certificate names a user; the gateway rejects such clients, as in etcd
 */
public record HttpAccessPolicy(
        Set<String> hosts, Set<String> ownHosts, Set<String> origins, Predicate<SSLSession> namesUser) {
    private static final String ALL = "*";

    private static final String FOREIGN_HOST = """
            The host "HOST" of this request is not allowed by this server.

            To fix this, do one of the following:
            - address the member as NAMES;
            - use TLS, with which any host name is accepted;
            - list all names that clients use, without ports: --host-whitelist "LIST".

            This protects against DNS rebinding (CVE-2018-5702).
            """;

    public HttpAccessPolicy {
        hosts = Set.copyOf(hosts);
        ownHosts = Set.copyOf(ownHosts);
        origins = Set.copyOf(origins);
    }

    /** Returns a handler for a port that browsers never call, such as the peer port. It allows no other origin. */
    public static RequestHandler forNonBrowserClients(Set<String> ownHosts, RequestHandler next) {
        HttpAccessPolicy policy = new HttpAccessPolicy(Set.of(), ownHosts, Set.of(), session -> false);
        return exchange -> policy.rejectHost(exchange) || policy.rejectOrigin(exchange)
                ? ExchangeListener.IGNORING
                : next.handle(exchange);
    }

    /** Responds with an error if the request has a host name that it may not use, and returns whether it did. */
    boolean rejectHost(HttpServerExchange exchange) {
        String host = exchange.head().host();
        boolean isAllowed = hosts.isEmpty()
                ? host.isEmpty() || ownHosts.contains(ALL) || !exchange.isFromLoopbackListener() || isOwn(host)
                : hosts.contains(ALL) || hosts.contains(host);
        return !isAllowed && rejectWithoutTls(exchange);
    }

    /** Checks the host for the console, which is served only under the member's own names, on every listener. */
    boolean rejectForeignHost(HttpServerExchange exchange) {
        return !isOwn(exchange.head().host()) && rejectWithoutTls(exchange);
    }

    private boolean rejectWithoutTls(HttpServerExchange exchange) {
        if (exchange.tlsSession().isPresent()) {
            return false;
        }
        String host = exchange.head().host();
        boolean hasList = !hosts.isEmpty() && !hosts.contains(ALL);
        String names = hasList
                ? "one of the names in its --host-whitelist"
                : "localhost, by its IP address, or by an advertised host name";
        String text = FOREIGN_HOST.replace("NAMES", names).replace("LIST", "localhost,127.0.0.1," + host);
        exchange.respond(CompleteHttpResponse.error(421, text.replace("HOST", host)));
        return true;
    }

    private boolean isOwn(String host) {
        String name = host.toLowerCase(Locale.ROOT);
        return name.equals("localhost")
                || name.endsWith(".localhost")
                || NetUtil.isValidIpV4Address(name)
                || NetUtil.isValidIpV6Address(name)
                || ownHosts.contains(name);
    }

    /** Responds with an error if the request comes from a page that may not call, and returns whether it did. */
    boolean rejectOrigin(HttpServerExchange exchange) {
        RequestHead head = exchange.head();
        Optional<String> origin = head.header("Origin");
        boolean isAllowed = origins.contains(ALL)
                || origin.map(site -> origins.contains(site) || isSameOrigin(exchange, site))
                        .orElseGet(() -> !isEmbeddedByOtherSite(head));
        if (!isAllowed) {
            exchange.respond(CompleteHttpResponse.error(
                    403,
                    "Cross-origin requests from " + origin.orElse("other sites") + " are not allowed. To allow an"
                            + " origin on the client port, start the member with --cors ORIGIN."));
        }
        return !isAllowed;
    }

    private boolean isSameOrigin(HttpServerExchange exchange, String origin) {
        String authority = exchange.head().header("Host").orElse("");
        if (exchange.tlsSession().isPresent()) {
            return origin.equals("https://" + authority);
        }
        return (origin.equals("http://" + authority) || origin.equals("https://" + authority))
                && (ownHosts.contains(ALL) || isOwn(exchange.head().host()));
    }

    /** Browsers send no origin for an image or a script. A link that the user follows is fine. */
    private static boolean isEmbeddedByOtherSite(RequestHead head) {
        return head.header("Sec-Fetch-Site").orElse("").endsWith("-site")
                && !head.header("Sec-Fetch-Dest").orElse("").equals("document");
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
