package dev.pharos.haproxy.render;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.ToNumberPolicy;
import io.pebbletemplates.pebble.error.PebbleException;
import io.pebbletemplates.pebble.extension.AbstractExtension;
import io.pebbletemplates.pebble.extension.Filter;
import io.pebbletemplates.pebble.extension.Function;
import io.pebbletemplates.pebble.template.EvaluationContext;
import io.pebbletemplates.pebble.template.PebbleTemplate;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The functions and filters for templates, in addition to those of the engine.
 * {@code docs/reference/haproxy-template.md} describes them.
 */
final class TemplateExtension extends AbstractExtension {
    private static final Gson JSON = new GsonBuilder()
            .disableHtmlEscaping()
            .setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE)
            .create();

    private final RegistryFunctions functions;

    TemplateExtension(RegistryFunctions functions) {
        this.functions = functions;
    }

    @Override
    public Map<String, Function> getFunctions() {
        return Map.ofEntries(
                Map.entry("services", TemplateFunction.of(functions::services)),
                Map.entry("instances", TemplateFunction.of(functions::instances)),
                Map.entry("setting", TemplateFunction.of(functions::setting, "service", "name", "otherwise")),
                Map.entry("slots", TemplateFunction.of(functions::slots, "service", "step")),
                Map.entry("routes", TemplateFunction.of(functions::routes)),
                Map.entry("renderFile", TemplateFunction.of(functions::renderFile, "template")),
                Map.entry("key", TemplateFunction.of(functions::key, "name")),
                Map.entry("keyOr", TemplateFunction.of(functions::keyOr, "name", "otherwise")),
                Map.entry("tree", TemplateFunction.of(functions::tree, "prefix")),
                Map.entry("env", TemplateFunction.of(functions::env, "name", "otherwise")),
                Map.entry("file", TemplateFunction.of(functions::file, "path")),
                Map.entry("json", TemplateFunction.of(given -> readJson(given.text("text")), "text")),
                Map.entry("grpcCheck", TemplateFunction.of(GrpcTcpCheck::lines, "service")));
    }

    @Override
    public Map<String, Filter> getFilters() {
        return Map.of(
                "sort", TemplateFunction.of(ListFilters::sort, "by"),
                "where", TemplateFunction.of(ListFilters::where, "name", "value"),
                "group", TemplateFunction.of(ListFilters::group, "by"),
                "json", TemplateFunction.of(given -> JSON.toJson(given.input())),
                "hash", TemplateFunction.of(given -> SafeNames.hash(text(given))),
                "word", TemplateFunction.of(given -> SafeNames.of(text(given))),
                "indent", TemplateFunction.of(given -> indent(text(given), given.number("blanks", 4)), "blanks"),
                "regexReplace",
                        TemplateFunction.of(
                                given -> text(given).replaceAll(given.text("pattern"), given.text("by")),
                                "pattern",
                                "by"));
    }

    private static String text(TemplateArguments given) {
        return String.valueOf(given.input());
    }

    private static Object readJson(String text) {
        return Objects.requireNonNullElse(JSON.fromJson(text, Object.class), "");
    }

    /** Indents all lines except empty ones. */
    private static String indent(String text, int blanks) {
        return text.replaceAll("(?m)^(?=.)", " ".repeat(blanks));
    }

    /** A function or filter for templates. An exception in its body is reported with the position of the call. */
    private record TemplateFunction(List<String> parameters, Body body) implements Function, Filter {
        interface Body {
            Object apply(TemplateArguments arguments);
        }

        /**
         * Creates a function with these parameters, in this order. Without parameters, it accepts any arguments, by
         * position or by name.
         */
        static TemplateFunction of(Body body, String... parameters) {
            return new TemplateFunction(List.of(parameters), body);
        }

        @Override
        public List<String> getArgumentNames() {
            return parameters;
        }

        @Override
        public Object execute(Map<String, Object> given, PebbleTemplate self, EvaluationContext context, int line) {
            return apply(null, given, self, context, line);
        }

        @Override
        public Object apply(
                @Nullable Object input,
                Map<String, Object> given,
                PebbleTemplate self,
                EvaluationContext context,
                int line) {
            try {
                return body.apply(new TemplateArguments(input, given));
            } catch (PebbleException placed) {
                throw placed;
            } catch (RuntimeException failure) {
                throw new PebbleException(failure, String.valueOf(failure.getMessage()), line, self.getName());
            }
        }
    }

    /**
     * Creates HAProxy's {@code tcp-check} lines for gRPC's health check ({@code grpc.health.v1.Health/Check}), because
     * HAProxy has no gRPC client. The check sends one HTTP/2 call as bytes, and expects the response SERVING. The
     * headers are HPACK literals (RFC 7541, 6.2.2).
     */
    private static final class GrpcTcpCheck {
        private static final int DATA = 0;
        private static final int HEADERS = 1;
        private static final int SETTINGS = 4;
        private static final int END_STREAM = 1;
        private static final int END_HEADERS = 4;

        private static final int POST = 0x83;
        private static final int HTTP = 0x86;
        private static final int AUTHORITY = 1;
        private static final int PATH = 4;
        private static final int CONTENT_TYPE = 31;
        private static final int MAX_IN_PREFIX = 15;

        /** A gRPC message of two bytes: the field {@code status} with the value SERVING. */
        private static final String SERVING = "00000000020801";

        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        /** Returns the lines for a backend. Without a gRPC service, they check the whole server. */
        static String lines(TemplateArguments given) {
            String service = given.optional("service").orElse("");
            return """
                    option tcp-check
                    tcp-check connect
                    tcp-check send-binary %s
                    tcp-check expect binary %s""".formatted(HexFormat.of().formatHex(call(service)), SERVING);
        }

        private static byte[] call(String service) {
            GrpcTcpCheck headers = new GrpcTcpCheck();
            headers.bytes.write(POST);
            headers.bytes.write(HTTP);
            headers.indexed(PATH, "/grpc.health.v1.Health/Check");
            headers.indexed(AUTHORITY, "health");
            headers.indexed(CONTENT_TYPE, "application/grpc");
            headers.bytes.write(0);
            headers.text("te");
            headers.text("trailers");

            GrpcTcpCheck request = new GrpcTcpCheck();
            if (!service.isEmpty()) {
                request.bytes.write(0x0a);
                request.text(service);
            }
            GrpcTcpCheck message = new GrpcTcpCheck();
            message.bytes.write(0);
            message.number(request.bytes.size(), 4);
            message.bytes.writeBytes(request.bytes.toByteArray());

            GrpcTcpCheck call = new GrpcTcpCheck();
            call.bytes.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            call.frame(SETTINGS, 0, 0, new byte[0]);
            call.frame(HEADERS, END_HEADERS, 1, headers.bytes.toByteArray());
            call.frame(DATA, END_STREAM, 1, message.bytes.toByteArray());
            return call.bytes.toByteArray();
        }

        private void frame(int kind, int flags, int stream, byte[] payload) {
            number(payload.length, 3);
            bytes.write(kind);
            bytes.write(flags);
            number(stream, 4);
            bytes.writeBytes(payload);
        }

        private void number(int value, int length) {
            for (int shift = 8 * (length - 1); shift >= 0; shift -= 8) {
                bytes.write(value >>> shift);
            }
        }

        /**
         * Writes a header whose name is in the static table: four bits for the index, and the rest in a second byte.
         */
        private void indexed(int name, String value) {
            if (name < MAX_IN_PREFIX) {
                bytes.write(name);
            } else {
                bytes.write(MAX_IN_PREFIX);
                bytes.write(name - MAX_IN_PREFIX);
            }
            text(value);
        }

        private void text(String text) {
            byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
            if (encoded.length > 126) {
                throw new IllegalArgumentException(
                        "the name of the gRPC service is too long for a health check: " + text);
            }
            bytes.write(encoded.length);
            bytes.writeBytes(encoded);
        }
    }

    /**
     * Template filters for lists. Items are plain values, or maps whose values are found by a path such as
     * {@code meta.team}.
     */
    private static final class ListFilters {
        static List<Object> of(@Nullable Object input) {
            if (input instanceof Map<?, ?> map) {
                List<Object> entries = new ArrayList<>();
                map.forEach((key, value) -> entries.add(Map.of("key", key, "value", value)));
                return entries;
            }
            if (input instanceof Collection<?> items) {
                return new ArrayList<>(items);
            }
            throw new IllegalArgumentException("this filter requires a list, but got: " + input);
        }

        /** Sorts a list: numbers by value, everything else as text. */
        static List<Object> sort(TemplateArguments arguments) {
            List<Object> items = of(arguments.input());
            Optional<String> by = arguments.optional("by");
            items.sort(Comparator.comparing(item -> property(item, by), ListFilters::compare));
            return items;
        }

        private static int compare(Object one, Object other) {
            return one instanceof Number first && other instanceof Number second
                    ? Double.compare(first.doubleValue(), second.doubleValue())
                    : one.toString().compareTo(other.toString());
        }

        /**
         * Keeps the items whose property has this value or contains it. Without a value, it keeps those with any value.
         */
        static List<Object> where(TemplateArguments arguments) {
            Optional<String> name = Optional.of(arguments.text("name"));
            Optional<String> wanted = arguments.optional("value");
            return of(arguments.input()).stream()
                    .filter(item -> {
                        Object found = property(item, name);
                        return found instanceof Collection<?> several
                                ? several.stream()
                                        .anyMatch(one ->
                                                wanted.isEmpty() || wanted.get().equals(one.toString()))
                                : wanted.map(found.toString()::equals)
                                        .orElse(!found.toString().isEmpty());
                    })
                    .toList();
        }

        /** Groups items by a property. The groups are in the order of their first items. */
        static List<Object> group(TemplateArguments arguments) {
            Optional<String> by = Optional.of(arguments.text("by"));
            Map<Object, List<Object>> groups = new LinkedHashMap<>();
            for (Object item : of(arguments.input())) {
                groups.computeIfAbsent(property(item, by), first -> new ArrayList<>())
                        .add(item);
            }
            List<Object> result = new ArrayList<>();
            groups.forEach((key, items) -> result.add(Map.of("key", key, "items", items)));
            return result;
        }

        /** Returns the value at a path; an empty string if there is none. */
        private static Object property(Object item, Optional<String> path) {
            Object value = item;
            for (String name : path.map(text -> text.split("\\.")).orElse(new String[0])) {
                value = value instanceof Map<?, ?> map && map.get(name) != null ? map.get(name) : "";
            }
            return value;
        }
    }
}
