package dev.pharos.agent.registration;

import dev.pharos.discovery.health.HealthCheck;
import dev.pharos.discovery.registration.RegistrationOptions.Lifetime;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.internal.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/** An instance to register and its health checks, as a file in YAML or JSON describes them. */
public record ServiceDefinition(RegistrationRequest request, List<HealthCheck> checks) {
    /** Longer than the TTL of an application's own registration, so that it outlasts a restart of the agent. */
    private static final Duration DEFAULT_TTL = Duration.ofSeconds(30);

    private static final List<String> FIELDS = List.of(
            "name", "id", "host", "port", "ports", "zone", "version", "weight", "tags", "metadata", "ttl", "checks");
    private static final List<String> PROBES = List.of("http", "tcp", "tls", "grpc", "command");
    private static final List<String> CHECK_FIELDS = List.of("interval", "timeout", "rise", "fall");
    private static final int MAX_CHECKS = 10;
    private static final Duration MIN_INTERVAL = Duration.ofMillis(100);

    /**
     * The defaults for all definitions in a directory.
     *
     * @param host returns the address of this machine, or throws a {@code DiscoveryException} while it has none
     * @param attributes the attributes of an instance whose definition has none
     */
    public record Defaults(Supplier<String> host, InstanceAttributes attributes) {}

    /**
     * Parses a definition.
     *
     * @param label the name of the service, unless the text has one
     * @throws IllegalArgumentException if it is invalid; the message says where, and what is expected
     */
    static ServiceDefinition parse(String text, String label, Defaults defaults) {
        Fields fields = new Fields(load(text), "the definition", FIELDS);
        RegistrationRequest request = RegistrationRequest.of(fields.text("name").orElse(label))
                .withLifetime(Lifetime.OTHER_PROCESS)
                .withHost(fields.text("host").orElseGet(defaults.host()))
                .withWeight(fields.number("weight").orElse(ServiceInstance.DEFAULT_WEIGHT))
                .withAttributes(attributes(fields, defaults.attributes()))
                .withTtl(fields.duration("ttl").orElse(DEFAULT_TTL))
                .withTakeOver();
        request = fields.text("id").map(request::withId).orElse(request);
        for (Map.Entry<String, Integer> port : ports(fields).entrySet()) {
            request = request.withPort(port.getKey(), port.getValue());
        }
        ServiceInstance instance = validate(request);
        // The check uses the advertised address, so it also fails if the application only listens on loopback.
        List<HealthCheck> checks = fields.has("checks")
                ? checks(fields.list("checks"))
                : List.of(HealthCheck.tcp(instance.host(), instance.port()));
        return new ServiceDefinition(request, checks);
    }

    /** Returns the service and the id, which together name the instance's key. */
    String instanceName() {
        String address = request.host().orElseThrow() + ":"
                + request.ports().values().iterator().next();
        return request.service() + "/" + request.id().orElse(address);
    }

    /** Reads all scalars as strings, so that the version 1.10 stays what it is. */
    private static @Nullable Object load(String text) {
        try {
            return new Load(LoadSettings.builder()
                            .setSchema(new FailsafeSchema())
                            .setMaxAliasesForCollections(0)
                            .build())
                    .loadFromString(text);
        } catch (YamlEngineException | StackOverflowError malformed) {
            throw new IllegalArgumentException(
                    "the file is neither YAML nor JSON, or a field has no value: " + malformed.getMessage(), malformed);
        }
    }

    private static InstanceAttributes attributes(Fields fields, InstanceAttributes defaults) {
        InstanceAttributes attributes = defaults.withZone(fields.text("zone").orElse(defaults.zone()))
                .withVersion(fields.text("version").orElse(""));
        for (String tag : fields.texts("tags")) {
            attributes = attributes.withTag(tag);
        }
        Fields metadata = fields.map("metadata");
        for (String key : metadata.names()) {
            attributes = attributes.with(key, metadata.text(key).orElse(""));
        }
        return attributes;
    }

    private static Map<String, Integer> ports(Fields fields) {
        Map<String, Integer> ports = new LinkedHashMap<>();
        fields.number("port").ifPresent(port -> ports.put(RegistrationRequest.MAIN_PORT, port));
        Fields named = fields.map("ports");
        named.names().forEach(name -> named.number(name).ifPresent(port -> ports.put(name, port)));
        if (ports.isEmpty()) {
            throw new IllegalArgumentException("the definition has no port; add one, as in \"port: 8080\"");
        }
        return ports;
    }

    /** Validates early, because the registration starts only after the first check, too late to report errors. */
    private static ServiceInstance validate(RegistrationRequest request) {
        Duration ttl = request.options().ttl();
        if (ttl.toSeconds() < 2 || ttl.toDays() > 0 || ttl.toNanosPart() != 0) {
            throw new IllegalArgumentException("ttl must be a whole number of seconds, at least 2s and less than 24h");
        }
        return new ServiceInstance(
                request.service(),
                request.id().orElse(request.host().orElseThrow()),
                request.host().orElseThrow(),
                request.ports(),
                request.attributes(),
                request.weight(),
                request.status(),
                Instant.EPOCH);
    }

    private static List<HealthCheck> checks(List<?> items) {
        Map<String, HealthCheck> checks = new LinkedHashMap<>();
        for (Object item : items) {
            Fields fields = new Fields(
                    item,
                    "check " + (checks.size() + 1),
                    Stream.concat(PROBES.stream(), CHECK_FIELDS.stream()).toList());
            HealthCheck check = probe(fields);
            check = check.withInterval(fields.duration("interval").orElse(check.interval()))
                    .withTimeout(fields.duration("timeout").orElse(check.timeout()))
                    .withRise(fields.number("rise").orElse(check.rise()))
                    .withFall(fields.number("fall").orElse(check.fall()));
            if (checks.put(check.name(), check) != null
                    || checks.size() > MAX_CHECKS
                    || check.interval().compareTo(MIN_INTERVAL) < 0) {
                throw new IllegalArgumentException("a definition is limited to " + MAX_CHECKS
                        + " checks; each must be distinct and have an interval of at least 100ms");
            }
        }
        return List.copyOf(checks.values());
    }

    private static HealthCheck probe(Fields fields) {
        List<String> kinds = PROBES.stream().filter(fields::has).toList();
        if (kinds.size() != 1) {
            throw new IllegalArgumentException(
                    fields.place() + " must have exactly one of " + String.join(", ", PROBES));
        }
        String kind = kinds.get(0);
        if (kind.equals("command")) {
            return HealthCheck.command(fields.texts(kind).toArray(String[]::new));
        }
        String target = fields.text(kind).orElse("");
        if (kind.equals("http")) {
            return HealthCheck.http(target);
        }
        Matcher address = Pattern.compile("\\[?(\\S+?)]?:(\\d{1,5})").matcher(target);
        if (!address.matches() || Integer.parseInt(address.group(2)) > 65_535) {
            throw new IllegalArgumentException(
                    kind + " of " + fields.place() + " must be HOST:PORT, not \"" + target + "\"");
        }
        int port = Integer.parseInt(address.group(2));
        return switch (kind) {
            case "tcp" -> HealthCheck.tcp(address.group(1), port);
            case "tls" -> HealthCheck.tls(address.group(1), port);
            default -> HealthCheck.grpc(target);
        };
    }

    /** A map of the document, with its place in it for messages. */
    private record Fields(Map<?, ?> values, String place) {
        /** @param known the names that the map may have; any if this is empty */
        Fields(@Nullable Object value, String place, List<String> known) {
            this(value instanceof Map<?, ?> map ? map : Map.of(), place);
            if (!(value instanceof Map)) {
                throw new IllegalArgumentException(place + " must be a map of names to values");
            }
            for (String name : names()) {
                if (!known.isEmpty() && !known.contains(name)) {
                    throw new IllegalArgumentException(place + " has the unknown field \"" + name
                            + "\"; valid fields are " + String.join(", ", known));
                }
            }
        }

        List<String> names() {
            return values.keySet().stream().map(String::valueOf).toList();
        }

        boolean has(String name) {
            return values.get(name) != null;
        }

        private IllegalArgumentException expected(String name, String what) {
            return new IllegalArgumentException(
                    name + " of " + place + " must be " + what + ", not \"" + values.get(name) + "\"");
        }

        Optional<String> text(String name) {
            if (has(name) && !(values.get(name) instanceof String)) {
                throw expected(name, "a string");
            }
            return Optional.ofNullable((String) values.get(name));
        }

        Optional<Integer> number(String name) {
            if (text(name).filter(text -> !text.matches("\\d{1,9}")).isPresent()) {
                throw expected(name, "a whole number");
            }
            return text(name).map(Integer::valueOf);
        }

        Optional<Duration> duration(String name) {
            try {
                return text(name).map(GoDuration::parse);
            } catch (IllegalArgumentException malformed) {
                throw expected(name, "a duration such as 500ms or 10s");
            }
        }

        List<?> list(String name) {
            if (has(name) && !(values.get(name) instanceof List)) {
                throw expected(name, "a list");
            }
            return values.get(name) instanceof List<?> list ? list : List.of();
        }

        List<String> texts(String name) {
            if (!list(name).stream().allMatch(String.class::isInstance)) {
                throw expected(name, "a list of strings");
            }
            return list(name).stream().map(String.class::cast).toList();
        }

        Fields map(String name) {
            return new Fields(has(name) ? values.get(name) : Map.of(), name, List.of());
        }
    }
}
