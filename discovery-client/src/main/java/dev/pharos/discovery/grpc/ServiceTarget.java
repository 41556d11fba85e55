package dev.pharos.discovery.grpc;

import dev.pharos.discovery.model.InstanceFilters;
import dev.pharos.formats.registry.ServiceInstance;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A parsed gRPC target: {@code pharos:///SERVICE?NAME=VALUE&...}.
 *
 * @param port the name of the port, if one was given
 * @param filter selects the instances
 */
record ServiceTarget(String service, Optional<String> port, Predicate<ServiceInstance> filter) {
    static final String SCHEME = "pharos";

    private static final String DEFAULT_PORT = "grpc";

    /** @throws IllegalArgumentException if the target has no service name, or a condition has no value */
    static ServiceTarget parse(URI uri) {
        String path = uri.getPath();
        if (path == null || path.length() < 2) {
            throw new IllegalArgumentException(
                    "a target must have the form " + SCHEME + ":///SERVICE?NAME=VALUE&..., not " + uri);
        }
        ServiceTarget target = new ServiceTarget(path.substring(1), Optional.empty(), any -> true);
        String query = uri.getRawQuery();
        if (query != null) {
            for (String condition : query.split("&", -1)) {
                target = target.with(condition);
            }
        }
        return target;
    }

    private ServiceTarget with(String condition) {
        int equals = condition.indexOf('=');
        if (equals < 1) {
            throw new IllegalArgumentException("a condition must have the form NAME=VALUE, not \"" + condition + "\"");
        }
        String name = decode(condition.substring(0, equals));
        String value = decode(condition.substring(equals + 1));
        return new ServiceTarget(
                service,
                name.equals("port") ? Optional.of(value) : port,
                filter.and(InstanceFilters.matching(Map.of(name, value))));
    }

    private static String decode(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    /** Returns the port to connect to, of an instance that matches the filter. */
    int portOf(ServiceInstance instance) {
        return port.or(() -> Optional.of(DEFAULT_PORT).filter(instance.ports()::containsKey))
                .map(instance::port)
                .orElseGet(instance::port);
    }
}
