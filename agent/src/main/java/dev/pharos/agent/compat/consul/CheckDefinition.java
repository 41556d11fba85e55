package dev.pharos.agent.compat.consul;

import static dev.pharos.agent.compat.HttpStatusException.require;

import com.google.common.net.HostAndPort;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.agent.compat.HttpStatusException;
import dev.pharos.agent.compat.JsonFields;
import dev.pharos.discovery.health.HealthCheck;
import dev.pharos.discovery.health.probe.GrpcProbe;
import dev.pharos.discovery.health.probe.HttpProbe;
import dev.pharos.discovery.health.probe.Probe;
import dev.pharos.discovery.health.probe.ProbeResult;
import dev.pharos.discovery.health.probe.TcpProbe;
import dev.pharos.wire.internal.GoDuration;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/**
 * A check that this agent runs.
 *
 * @param json as it was registered; it may contain secrets, so it is stored only in the agent's own file
 * @param ttl zero unless the application reports its own health
 * @param probe the target of a check without a TTL
 * @param deregisterAfter zero for never
 */
record CheckDefinition(ConsulCheck state, String json, Duration ttl, Optional<Target> probe, Duration deregisterAfter) {
    private static final List<String> TYPES = List.of("TTL", "HTTP", "TCP", "GRPC");
    private static final List<String> COMMANDS = List.of("Args", "ScriptArgs", "Script", "DockerContainerID", "Shell");
    private static final List<String> OTHER_TYPES = List.of("AliasService", "AliasNode", "H2PING", "UDP", "OSService");
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration MIN_DEREGISTER_AFTER = Duration.ofMinutes(1);
    private static final Duration MAX_DURATION = Duration.ofDays(36_500);
    private static final int MAX_THRESHOLD = 1000;
    private static final Pattern TARGET = Pattern.compile("\\[?([\\w.:%-]*?)]?:(\\d{1,5})(?:/(.*))?");

    /** Each client has a thread, so the checks share them. Consul's checks follow redirects by default. */
    private static final Map<List<Boolean>, HttpClient> HTTP_CLIENTS = new ConcurrentHashMap<>();

    /**
     * What the agent calls for a check.
     *
     * @param onlyReads false for an HTTP request with a body, or with a method other than GET or HEAD
     * @param check creates the check as a policy allows it
     */
    record Target(HostAndPort address, boolean onlyReads, Function<CheckPolicy, HealthCheck> check) {
        private Target map(UnaryOperator<HealthCheck> change) {
            return new Target(address, onlyReads, check.andThen(change));
        }
    }

    /** A check that never changes, such as that of maintenance. */
    static CheckDefinition fixed(ConsulCheck state) {
        return new CheckDefinition(state, "{}", Duration.ZERO, Optional.empty(), Duration.ZERO);
    }

    /** Reads a check of a request. The id and the name are the defaults for a check that has none. */
    static CheckDefinition parse(JsonFields fields, String id, String name, boolean isOfNode) {
        if (COMMANDS.stream().anyMatch(fields::has)) {
            throw new HttpStatusException(
                    501,
                    "Scripts are disabled: checks that run a command cannot be registered through the API; define"
                            + " the check in a file in --services-dir");
        }
        if (OTHER_TYPES.stream().anyMatch(fields::has)) {
            throw new HttpStatusException(501, "this check type is not supported; use one of " + TYPES);
        }
        List<String> types = TYPES.stream().filter(fields::has).toList();
        require(types.size() == 1, "Invalid check: specify exactly one of " + TYPES);
        String type = types.get(0);
        ConsulCheck state = new ConsulCheck(
                fields.text("CheckID", fields.text("ID", id)),
                fields.text("Name", name),
                fields.text("Notes"),
                type.toLowerCase(Locale.ROOT),
                ConsulCheck.parseStatus(fields.text("Status", "critical")),
                "",
                isOfNode);
        require(
                !ConsulCheck.RESERVED.matcher(state.id()).matches(),
                "Invalid check: the ID " + state.id() + " is reserved");
        Duration ttl = duration(fields, "TTL", Duration.ZERO);
        require(!type.equals("TTL") || !ttl.isZero(), "Invalid check: TTL must be > 0 for TTL checks");
        Duration deregisterAfter = duration(fields, "DeregisterCriticalServiceAfter", Duration.ZERO);
        CheckDefinition check = new CheckDefinition(
                state,
                fields.json().toString(),
                ttl,
                parseProbe(fields, type),
                deregisterAfter.isZero()
                        ? deregisterAfter
                        : Collections.max(List.of(deregisterAfter, MIN_DEREGISTER_AFTER)));
        // These fields are accepted but ignored.
        Stream.of("ServiceID", "Token", "OutputMaxSize", "FailuresBeforeWarning")
                .forEach(fields::value);
        // These fields are ignored for check types to which they do not apply.
        Stream.of("Method", "Header", "Body", "TLSSkipVerify", "DisableRedirects", "GRPCUseTLS")
                .forEach(fields::value);
        fields.rejectOthers();
        return check;
    }

    private static Optional<Target> parseProbe(JsonFields fields, String type) {
        Duration interval = duration(fields, "Interval", Duration.ZERO);
        Duration timeout = duration(fields, "Timeout", DEFAULT_TIMEOUT);
        int rise = Math.max(1, (int) fields.number("SuccessBeforePassing", 1, MAX_THRESHOLD));
        int fall = Math.max(1, (int) fields.number("FailuresBeforeCritical", 1, MAX_THRESHOLD));
        if (type.equals("TTL")) {
            require(interval.isZero(), "Invalid check: Interval and TTL cannot both be specified");
            return Optional.empty();
        }
        require(!interval.isZero(), "Invalid check: Interval must be > 0 for HTTP, TCP or GRPC checks");
        Target target = type.equals("HTTP") ? http(fields) : connection(fields, type);
        return Optional.of(target.map(check -> check.withInterval(Collections.max(List.of(interval, MIN_INTERVAL)))
                .withTimeout(Collections.max(List.of(timeout, Duration.ofMillis(1))))
                .withRise(rise)
                .withFall(fall)));
    }

    /** A JSON number means nanoseconds. */
    private static Duration duration(JsonFields fields, String name, Duration ifZero) {
        String text = fields.text(name, "0");
        try {
            boolean isNumber = fields.value(name)
                    .filter(value -> value.getAsJsonPrimitive().isNumber())
                    .isPresent();
            Duration duration = isNumber ? Duration.ofNanos(Long.parseLong(text)) : GoDuration.parse(text);
            if (!duration.isNegative() && duration.compareTo(MAX_DURATION) < 0) {
                return duration.isZero() ? ifZero : duration;
            }
        } catch (IllegalArgumentException malformed) {
            // The message below also fits this case.
        }
        throw new HttpStatusException(
                400, "Request decode failed: " + name + " must be a duration such as 10s, not \"" + text + "\"");
    }

    private static Target http(JsonFields fields) {
        try {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(fields.text("HTTP")))
                    .method(fields.text("Method", "GET"), HttpRequest.BodyPublishers.ofString(fields.text("Body")));
            JsonFields headers = fields.object("Header");
            if (!headers.has("User-Agent")) {
                request.header("User-Agent", "Consul Health Check");
            }
            headers.json().keySet().forEach(name -> headers.texts(name).forEach(value -> request.header(name, value)));
            HttpRequest built = request.build();
            boolean isDirect = fields.flag("DisableRedirects");
            boolean trustsAll = fields.flag("TLSSkipVerify");
            URI uri = built.uri();
            int defaultPort = uri.getScheme().equalsIgnoreCase("https") ? 443 : 80;
            HostAndPort address = HostAndPort.fromParts(uri.getHost(), uri.getPort() < 0 ? defaultPort : uri.getPort());
            boolean onlyReads = List.of("GET", "HEAD").contains(built.method())
                    && fields.text("Body").isEmpty();
            return new Target(address, onlyReads, policy -> {
                HttpProbe probe = HttpProbe.of(built)
                        .withClient(HTTP_CLIENTS.computeIfAbsent(
                                List.of(isDirect || !policy.followsRedirects(), trustsAll),
                                choices -> newHttpClient(choices.get(0), choices.get(1))));
                return HealthCheck.of(
                        "http", policy.allows(address) ? probe : new WithoutContent(probe.withoutBodyInResults()));
            });
        } catch (IllegalArgumentException invalid) {
            throw new HttpStatusException(
                    400, "Invalid check: invalid URL, method or headers: " + invalid.getMessage());
        }
    }

    /**
     * Hides the messages of a probe's exceptions, which can quote the response. A service can name any address as its
     * own, so it must not learn what that address responds.
     */
    private record WithoutContent(Probe probe) implements Probe {
        @Override
        public ProbeResult check() throws Exception {
            try {
                return probe.check();
            } catch (IOException | IllegalArgumentException malformed) {
                return ProbeResult.failing(
                        "no valid HTTP response: " + malformed.getClass().getSimpleName());
            } catch (StatusRuntimeException failed) {
                return ProbeResult.failing("gRPC status " + failed.getStatus().getCode());
            }
        }

        @Override
        public void close() {
            probe.close();
        }
    }

    private static HttpClient newHttpClient(boolean isDirect, boolean trustsAll) {
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, trustsAll ? InsecureTrustManagerFactory.INSTANCE.getTrustManagers() : null, null);
            return HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .followRedirects(isDirect ? HttpClient.Redirect.NEVER : HttpClient.Redirect.NORMAL)
                    .proxy(HttpClient.Builder.NO_PROXY)
                    .sslContext(tls)
                    .build();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("this JDK does not support TLS", impossible);
        }
    }

    private static Target connection(JsonFields fields, String type) {
        Matcher target = TARGET.matcher(fields.text(type));
        require(
                target.matches()
                        && !target.group(1).matches("[^:]*:[^:]*")
                        && Integer.parseInt(target.group(2)) <= 65_535,
                "Invalid check: " + type + " must be HOST:PORT");
        String host = target.group(1).isEmpty() ? "localhost" : target.group(1);
        int port = Integer.parseInt(target.group(2));
        HostAndPort address = HostAndPort.fromParts(host, port);
        if (type.equals("TCP")) {
            return new Target(address, true, policy -> HealthCheck.of("tcp", new TcpProbe(host, port)));
        }
        Supplier<Probe> probe = grpc(fields, host, port, Objects.requireNonNullElse(target.group(3), ""));
        return new Target(
                address,
                true,
                policy ->
                        HealthCheck.of("grpc", policy.allows(address) ? probe.get() : new WithoutContent(probe.get())));
    }

    private static Supplier<Probe> grpc(JsonFields fields, String host, int port, String service) {
        GrpcProbe plain = GrpcProbe.of("dns:///" + NetUtil.toSocketAddressString(host, port));

        if (!fields.flag("GRPCUseTLS")) {
            return () -> plain.withService(service);
        }
        TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder();
        if (fields.flag("TLSSkipVerify")) {
            tls.trustManager(InsecureTrustManagerFactory.INSTANCE.getTrustManagers());
        }
        return () -> plain.withService(service).withCredentials(tls.build());
    }

    /** Reads what {@link #toStored} has written. */
    static CheckDefinition fromStored(JsonFields fields) {
        ConsulCheck state = ConsulCheck.fromStored(fields);
        return fields.has("Definition")
                ? parse(fields.object("Definition"), state.id(), state.name(), state.isOfNode())
                        .with(state)
                : fixed(state);
    }

    JsonObject toStored() {
        JsonObject stored = state.toStored();
        stored.add("Definition", JsonParser.parseString(json));
        return stored;
    }

    CheckDefinition with(ConsulCheck other) {
        return new CheckDefinition(other, json, ttl, probe, deregisterAfter);
    }
}
