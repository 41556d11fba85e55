package dev.pharos.server.network.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The method, URL and headers of a request.
 *
 * @param host requested host without the port; empty if there is none
 * @param path decoded path without the parameters
 */
public record RequestHead(String method, String host, String path, QueryParameters query, HttpHeaders headers) {
    static RequestHead of(HttpRequest request) {
        String uri = withoutOrigin(request.uri());
        return new RequestHead(
                request.method().name(),
                HostHeader.host(request),
                path(uri),
                QueryParameters.of(uri),
                request.headers());
    }

    private static String path(String uri) {
        try {
            return new QueryStringDecoder(uri).path();
        } catch (IllegalArgumentException malformed) {
            return uri;
        }
    }

    /** Requests in the form for proxies contain the whole URL. */
    static String withoutOrigin(String uri) {
        int scheme = uri.startsWith("/") ? -1 : uri.indexOf("://");
        if (scheme < 0) {
            return uri;
        }
        int slash = uri.indexOf('/', scheme + 3);
        return slash < 0 ? "/" : uri.substring(slash);
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name));
    }

    /** The headers whose names start with {@code prefix}, by the rest of the name in lower case. */
    public Map<String, String> headersAfter(String prefix) {
        Map<String, String> result = new TreeMap<>();
        for (Map.Entry<String, String> header : headers) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            if (name.startsWith(prefix)) {
                result.put(name.substring(prefix.length()), header.getValue());
            }
        }
        return result;
    }

    /** The content type in lower case and without parameters; empty if there is none. */
    public String mediaType() {
        String type = header("Content-Type").orElse("");
        int semicolon = type.indexOf(';');
        return (semicolon < 0 ? type : type.substring(0, semicolon)).strip().toLowerCase(Locale.ROOT);
    }

    public boolean isGet() {
        return method.equals("GET");
    }

    /** The query parameters of a URL. */
    public record QueryParameters(Map<String, List<String>> parameters) {
        static QueryParameters of(String uri) {
            try {
                return new QueryParameters(new QueryStringDecoder(uri).parameters());
            } catch (IllegalArgumentException malformed) {
                // An invalid escape sequence invalidates the parameters, but not the path.
                return new QueryParameters(Map.of());
            }
        }

        /** Returns the number of values of all parameters. */
        public int count() {
            int count = 0;
            for (List<String> values : parameters.values()) {
                count += values.size();
            }
            return count;
        }

        public boolean has(String name) {
            return parameters.containsKey(name);
        }

        public List<String> all(String name) {
            return parameters.getOrDefault(name, List.of());
        }

        /** Whether the first value of the parameter equals {@code value}. */
        public boolean is(String name, String value) {
            List<String> values = all(name);
            return !values.isEmpty() && values.get(0).equals(value);
        }
    }
}
