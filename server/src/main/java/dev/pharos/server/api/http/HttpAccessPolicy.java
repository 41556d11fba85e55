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
 * Keeps web pages from using a member through the browser of their visitor. A page of another site shows itself by its
 * {@code Origin}. One that has made its own name resolve to the member (DNS rebinding) shows itself by that name in
 * {@code Host}; with TLS it would need a certificate. In each set, {@code *} stands for all.
 *
 * @param hosts the only host names that requests without TLS may use; if empty, loopback listeners take own ones only
 * @param ownHosts names in lower case that no web site has, besides {@code localhost} and IP addresses
 * @param origins the other sites whose pages may call, as browsers write them
 * @param namesUser whether a client certificate names a user; the gateway refuses such clients, as in etcd
 */
public record HttpAccessPolicy(
        Set<String> hosts, Set<String> ownHosts, Set<String> origins, Predicate<SSLSession> namesUser) {
    private static final String ALL = "*";

    private static final String FOREIGN_HOST = """
            The host "HOST" of this request is not allowed by this server.

            To fix this, do one of the following:
            - call the member as NAMES;
            - use TLS, which accepts every host;
            - list all names that clients use, without ports: --host-whitelist "LIST".

            This protects against DNS rebinding (CVE-2018-5702).
            """;

    public HttpAccessPolicy {
        hosts = Set.copyOf(hosts);
        ownHosts = Set.copyOf(ownHosts);
        origins = Set.copyOf(origins);
    }

    /** Returns a handler for a port that only programs call, such as that for peers. No other site may. */
    public static RequestHandler forPrograms(Set<String> ownHosts, RequestHandler next) {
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

    /** The same for the console, which answers only under the member's own names, on every listener. */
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
                : "localhost, by its IP address, or by an advertised name";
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
                    "Web pages of " + origin.orElse("other sites") + " may not call this server. To let a site use the"
                            + " client port, start the member with --cors and the site's origin."));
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
