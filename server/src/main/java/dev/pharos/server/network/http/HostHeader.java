package dev.pharos.server.network.http;

import com.google.common.base.CharMatcher;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.util.List;
import java.util.Optional;

/**
 * Determines and validates the host of a request by the rules of Go's HTTP server. The host whitelist would be
 * ineffective if other servers parsed the host differently.
 */
final class HostHeader {
    private static final CharMatcher VALID = CharMatcher.inRange('a', 'z')
            .or(CharMatcher.inRange('A', 'Z'))
            .or(CharMatcher.anyOf("0123456789!$%&'()*+,-.:;=[]_~"))
            .precomputed();

    private HostHeader() {}

    /** The error for a request without exactly one valid host; empty if it is valid. */
    static Optional<String> error(HttpRequest request) {
        List<String> hosts = request.headers().getAll(HttpHeaderNames.HOST);
        if (hosts.isEmpty()) {
            return request.protocolVersion().isKeepAliveDefault()
                    ? Optional.of("400 Bad Request: missing required Host header")
                    : Optional.empty();
        }
        if (hosts.size() > 1) {
            return Optional.of("400 Bad Request");
        }
        return VALID.matchesAllOf(hosts.get(0))
                ? Optional.empty()
                : Optional.of("400 Bad Request: malformed Host header");
    }

    /** The host without its port. An absolute URL in the request line takes precedence over the header. */
    static String host(HttpRequest request) {
        String authority = authority(request.uri());
        return withoutPort(authority.isEmpty() ? request.headers().get(HttpHeaderNames.HOST, "") : authority);
    }

    private static String authority(String uri) {
        int scheme = uri.startsWith("/") ? -1 : uri.indexOf("://");
        if (scheme < 0) {
            return "";
        }
        int start = scheme + 3;
        int end = start;
        while (end < uri.length() && "/?#".indexOf(uri.charAt(end)) < 0) {
            end++;
        }
        return uri.substring(Math.max(start, uri.lastIndexOf('@', end) + 1), end);
    }

    /** Removes the port and the brackets of an IPv6 address. Anything else stays unchanged. */
    private static String withoutPort(String address) {
        int colon = address.lastIndexOf(':');
        if (colon < 0) {
            return address;
        }
        String host = address.substring(0, colon);
        if (host.startsWith("[") && host.indexOf(']') == host.length() - 1) {
            return host.substring(1, host.length() - 1);
        }
        return host.contains(":") || host.contains("[") || host.contains("]") ? address : host;
    }
}
