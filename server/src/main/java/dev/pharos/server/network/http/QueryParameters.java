package dev.pharos.server.network.http;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;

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
