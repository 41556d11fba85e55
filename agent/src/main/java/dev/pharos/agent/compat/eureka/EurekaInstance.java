package dev.pharos.agent.compat.eureka;

import static dev.pharos.agent.compat.HttpStatusException.require;
import static dev.pharos.runtime.text.JsonBuilder.object;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.pharos.agent.compat.GuardedView;
import dev.pharos.agent.compat.HttpStatusException;
import dev.pharos.agent.compat.JsonFields;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.runtime.text.JsonBuilder;
import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An instance as Eureka describes it, and its translation to and from the registry. Clients reject a whole list for one
 * bad field, so it has only the fields that they know, each with a valid value.
 *
 * @param json the instance in Eureka's form. It must not be modified
 */
record EurekaInstance(JsonObject json) {
    private static final List<String> OPTIONAL_TEXTS = List.of(
            "appGroupName",
            "homePageUrl",
            "statusPageUrl",
            "healthCheckUrl",
            "secureHealthCheckUrl",
            "vipAddress",
            "secureVipAddress",
            "asgName");
    private static final Pattern NAME = Pattern.compile("[^/\\p{Cntrl}]{1,256}");
    private static final String OWN_DATA_CENTER = "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo";
    private static final int DEFAULT_RENEWAL_SECONDS = 30;
    private static final int DEFAULT_LEASE_SECONDS = 90;
    private static final int MAX_PORT = 65_535;
    private static final int MAX_WEIGHT = 10_000;
    private static final int MAX_STORED_BYTES = 20 << 10;

    /** Reads a registration, or an origin. */
    static EurekaInstance parse(JsonFields fields) {
        Stream.of("hostName", "ipAddr", "app")
                .forEach(name -> require(!fields.text(name).isBlank(), "Missing " + name));
        JsonObject dataCenter = parseDataCenter(fields.object("dataCenterInfo"));
        String id = fields.text(
                "instanceId",
                fields.object("dataCenterInfo").object("metadata").text("instance-id", fields.text("hostName")));
        require(
                NAME.matcher(id).matches() && NAME.matcher(fields.text("app")).matches(),
                "instanceId and app are limited to 256 printable characters, and must not contain a slash");
        JsonFields lease = fields.object("leaseInfo");
        JsonObject json = object("instanceId", id)
                .with("hostName", fields.text("hostName"))
                .with("app", fields.text("app").toUpperCase(Locale.ROOT))
                .with("ipAddr", fields.text("ipAddr"))
                .with("status", EurekaStatus.parse(fields.text("status", "UP")).name())
                .with(
                        "overriddenStatus",
                        EurekaStatus.parse(fields.text("overriddenStatus")).name())
                .with("port", parsePort(fields, "port", 7001, true))
                .with("securePort", parsePort(fields, "securePort", 7002, false))
                .with("countryId", fields.number("countryId", 1, Integer.MAX_VALUE))
                .with("dataCenterInfo", dataCenter)
                .with("leaseInfo", parseLease(lease))
                .with("metadata", parseMetadata(fields.object("metadata")))
                .build();
        OPTIONAL_TEXTS.stream().filter(fields::has).forEach(name -> json.addProperty(name, fields.text(name)));
        json.addProperty(
                "isCoordinatingDiscoveryServer", Boolean.toString(fields.flag("isCoordinatingDiscoveryServer")));
        for (String name : List.of("lastUpdatedTimestamp", "lastDirtyTimestamp")) {
            json.addProperty(name, Long.toString(fields.number(name, System.currentTimeMillis(), Long.MAX_VALUE)));
        }
        json.addProperty("actionType", fields.text("actionType").equals("MODIFIED") ? "MODIFIED" : "ADDED");
        return new EurekaInstance(json);
    }

    private static JsonObject parseDataCenter(JsonFields fields) {
        String name = fields.text("name");
        require(
                Set.of("MyOwn", "Amazon", "Netflix").contains(name),
                "Missing dataCenterInfo, with the name MyOwn or Amazon");
        return name.equals("Amazon")
                ? object("@class", "com.netflix.appinfo.AmazonInfo")
                        .with("name", name)
                        .with("metadata", parseMetadata(fields.object("metadata")))
                        .build()
                : object("@class", OWN_DATA_CENTER).with("name", "MyOwn").build();
    }

    private static JsonObject parsePort(JsonFields instance, String name, int defaultPort, boolean isEnabledByDefault) {
        if (instance.value(name).filter(JsonElement::isJsonPrimitive).isPresent()) {
            return port(instance.number(name, defaultPort, MAX_PORT), isEnabledByDefault);
        }
        JsonFields fields = instance.object(name);
        return port(
                fields.number("$", defaultPort, MAX_PORT),
                fields.value("@enabled").isPresent() ? fields.flag("@enabled") : isEnabledByDefault);
    }

    private static JsonObject port(long number, boolean isEnabled) {
        return object("$", number).with("@enabled", Boolean.toString(isEnabled)).build();
    }

    private static JsonBuilder parseLease(JsonFields lease) {
        return object("renewalIntervalInSecs", seconds(lease, "renewalIntervalInSecs", DEFAULT_RENEWAL_SECONDS))
                .with("durationInSecs", seconds(lease, "durationInSecs", DEFAULT_LEASE_SECONDS));
    }

    private static long seconds(JsonFields lease, String name, int ifZero) {
        long seconds = lease.number(name, 0, Integer.MAX_VALUE);
        return seconds == 0 ? ifZero : seconds;
    }

    /** Clients would take {@code @class} for the type of the map. */
    private static Map<String, String> parseMetadata(JsonFields fields) {
        Map<String, String> metadata = fields.asTexts();
        metadata.keySet().removeIf(key -> key.startsWith("@") || key.equals("$"));
        return metadata;
    }

    private String text(String name) {
        return json.has(name) ? json.get(name).getAsString() : "";
    }

    String id() {
        return text("instanceId");
    }

    String app() {
        return text("app");
    }

    EurekaStatus status() {
        return EurekaStatus.valueOf(text("status"));
    }

    /** Returns {@link EurekaStatus#UNKNOWN} if there is none. */
    EurekaStatus override() {
        return EurekaStatus.valueOf(text("overriddenStatus"));
    }

    /** Returns when the client last changed the instance, by its own clock. */
    long lastDirty() {
        return Long.parseLong(text("lastDirtyTimestamp"));
    }

    Duration leaseTime() {
        return Duration.ofSeconds(
                json.getAsJsonObject("leaseInfo").get("durationInSecs").getAsLong());
    }

    Map<String, String> metadata() {
        return new JsonFields(json.getAsJsonObject("metadata")).asTexts();
    }

    Map<String, String> addresses() {
        return Map.of("vipAddress", text("vipAddress"), "secureVipAddress", text("secureVipAddress"));
    }

    /**
     * Returns this instance with only those of its virtual addresses that it may have. Spring finds services by them,
     * so any other would take the calls of another service.
     *
     * @param others in lower case; its own name is always allowed
     */
    EurekaInstance limitedTo(Set<String> others) {
        EurekaInstance limited = this;
        for (Map.Entry<String, String> field : addresses().entrySet()) {
            String allowed = Stream.of(field.getValue().split(","))
                    .filter(name -> name.equalsIgnoreCase(app()) || others.contains(GuardedView.fold(name)))
                    .collect(Collectors.joining(","));
            if (!allowed.equals(field.getValue())) {
                limited = limited.with(field.getKey(), allowed.isEmpty() ? GuardedView.fold(app()) : allowed);
            }
        }
        return limited;
    }

    /** Replaces a field. */
    EurekaInstance with(String name, Object value) {
        return new EurekaInstance(JsonBuilder.copyOf(json).with(name, value).build());
    }

    EurekaInstance withStatus(EurekaStatus status, EurekaStatus override) {
        return with("status", status.name()).with("overriddenStatus", override.name());
    }

    /**
     * Merges this registration with the previous one, as Eureka does. An unhealthy status takes precedence, then an
     * override, and then the previous status.
     */
    EurekaInstance registeredOver(Optional<EurekaInstance> before) {
        EurekaInstance newest =
                before.filter(old -> old.lastDirty() > lastDirty()).orElse(this);
        EurekaStatus override = before.map(EurekaInstance::override)
                .filter(old -> old != EurekaStatus.UNKNOWN)
                .orElse(newest.override());
        EurekaStatus decided = override != EurekaStatus.UNKNOWN
                ? override
                : before.map(EurekaInstance::status)
                        .filter(EurekaStatus::isDecision)
                        .orElse(newest.status());
        return newest.withStatus(newest.status().isDecision() ? decided : newest.status(), override)
                .with("actionType", "ADDED");
    }

    /** Returns the instance for the registry. Its origin holds the whole registration, so every agent can return it. */
    ServiceInstance toRegistry(Instant registeredAt) {
        String origin = object("eureka", json).build().toString();
        if (origin.getBytes(StandardCharsets.UTF_8).length > MAX_STORED_BYTES) {
            throw new HttpStatusException(
                    413, "the instance with its metadata exceeds the limit of " + MAX_STORED_BYTES + " bytes");
        }
        Map<String, String> metadata = metadata();
        metadata.remove(InstanceAttributes.SITE);
        metadata.putIfAbsent(InstanceAttributes.NODE, text("hostName"));
        Set<String> tags = Stream.of(metadata.getOrDefault("tags", "").split(","))
                .map(String::strip)
                .filter(tag -> !tag.isEmpty())
                .collect(Collectors.toSet());
        return new ServiceInstance(
                GuardedView.fold(app()),
                id(),
                host(),
                ports(),
                new InstanceAttributes(
                        metadata.getOrDefault("zone", ""),
                        metadata.getOrDefault("version", ""),
                        tags,
                        metadata,
                        origin),
                weight(),
                status().inRegistry(),
                registeredAt);
    }

    /** Prefers the IP address, which suits DNS and HAProxy, unless TLS needs the name or the host is localhost. */
    private String host() {
        String name = text("hostName");
        boolean needsName = isAddress(name) || name.equals("localhost") || ports().containsKey("https");
        return needsName || !isAddress(text("ipAddr")) ? name : text("ipAddr");
    }

    private static boolean isAddress(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    /** Spring calls the secure port if it is enabled. */
    private Map<String, Integer> ports() {
        Map<String, Integer> ports = new LinkedHashMap<>();
        for (String name : List.of("https", "http")) {
            JsonObject port = json.getAsJsonObject(name.equals("https") ? "securePort" : "port");
            if (port.get("@enabled").getAsBoolean() && port.get("$").getAsInt() > 0) {
                ports.put(name, port.get("$").getAsInt());
            }
        }
        return ports;
    }

    /** Spring's load balancer reads this key. */
    private int weight() {
        String weight = metadata().getOrDefault("weight", "");
        return (weight.matches("\\d{1,9}") ? Math.min(Integer.parseInt(weight), MAX_WEIGHT) : 1)
                * ServiceInstance.DEFAULT_WEIGHT;
    }

    /** Returns an instance as it was registered here; empty if it was registered in another way. */
    static Optional<EurekaInstance> asRegistered(ServiceInstance instance) {
        return JsonFields.parseOrigin(instance, "eureka", EurekaInstance::parse)
                .map(registered -> registered.namedAs(instance));
    }

    private EurekaInstance namedAs(ServiceInstance instance) {
        return with("instanceId", instance.id()).with("app", instance.service().toUpperCase(Locale.ROOT));
    }

    /**
     * Describes any instance, with what operators, links and failover have changed.
     *
     * @param unit see {@link GuardedView#weightUnit}
     */
    static EurekaInstance of(ServiceInstance instance, int unit) {
        Optional<EurekaInstance> registered = asRegistered(instance);
        EurekaInstance shown = registered.orElseGet(() -> describe(instance));
        if (registered.isEmpty()
                || !shown.host().equals(instance.host())
                || !shown.ports().equals(instance.ports())) {
            shown = shown.at(instance);
        }
        if (registered.isEmpty() || shown.status().inRegistry() != instance.status() || instance.weight() == 0) {
            shown = shown.withStatus(
                    EurekaStatus.of(instance),
                    instance.status() == InstanceStatus.MAINTENANCE ? EurekaStatus.OUT_OF_SERVICE : shown.override());
        }
        Map<String, String> metadata = shown.metadata();
        if (instance.weight() > 0 && (unit == 1 || shown.weight() != instance.weight())) {
            metadata.put("weight", Integer.toString(instance.weight() / unit));
        }
        // Heartbeats aren't written, so the time of the last heartbeat is unknown.
        long since = registeredMillis(instance);
        JsonBuilder lease = JsonBuilder.copyOf(shown.json.getAsJsonObject("leaseInfo"))
                .with("registrationTimestamp", since)
                .with("lastRenewalTimestamp", since)
                .with("evictionTimestamp", 0)
                .with("serviceUpTimestamp", since);
        return shown.with("leaseInfo", lease).with("metadata", metadata);
    }

    private static long registeredMillis(ServiceInstance instance) {
        return Math.max(0, TimeUnit.SECONDS.toMillis(instance.registeredAt().getEpochSecond()));
    }

    private static EurekaInstance describe(ServiceInstance instance) {
        InstanceAttributes attributes = instance.attributes();
        Map<String, String> metadata = new TreeMap<>(Map.of(
                "zone", attributes.zone(),
                "version", attributes.version(),
                "tags", String.join(",", attributes.tags())));
        metadata.values().removeIf(String::isEmpty);
        metadata.putAll(attributes.metadata());
        long since = registeredMillis(instance);
        return parse(new JsonFields(object("hostName", "host")
                        .with("ipAddr", "host")
                        .with("app", "app")
                        .with("dataCenterInfo", Map.of("name", "MyOwn"))
                        .with("metadata", metadata)
                        .build()))
                .namedAs(instance)
                .with("vipAddress", instance.service())
                .with("secureVipAddress", instance.service())
                .with("lastUpdatedTimestamp", Long.toString(since))
                .with("lastDirtyTimestamp", Long.toString(since));
    }

    private EurekaInstance at(ServiceInstance instance) {
        Map<String, Integer> others = new LinkedHashMap<>(instance.ports());
        Integer secure = others.remove("https");
        Integer plain =
                others.getOrDefault("http", others.values().stream().findFirst().orElse(0));
        return with("hostName", instance.host())
                .with("ipAddr", instance.host())
                .with("port", port(plain, plain > 0))
                .with("securePort", port(secure == null ? 443 : secure, secure != null));
    }

    /** The status of an instance in Eureka. */
    enum EurekaStatus {
        UP,
        DOWN,
        STARTING,
        OUT_OF_SERVICE,
        UNKNOWN;

        /** As in Eureka, any other string is {@link #UNKNOWN}. */
        static EurekaStatus parse(String text) {
            return Stream.of(values())
                    .filter(status -> status.name().equalsIgnoreCase(text))
                    .findFirst()
                    .orElse(UNKNOWN);
        }

        static EurekaStatus of(ServiceInstance instance) {
            return switch (instance.status()) {
                case UP, WARMING, DEGRADED -> instance.isAvailable() ? UP : OUT_OF_SERVICE;
                case FAILING -> DOWN;
                case DRAINING, MAINTENANCE -> OUT_OF_SERVICE;
            };
        }

        /** STARTING does not map to warming, because a warming instance receives calls. */
        InstanceStatus inRegistry() {
            return switch (this) {
                case UP -> InstanceStatus.UP;
                case DOWN, STARTING, UNKNOWN -> InstanceStatus.FAILING;
                case OUT_OF_SERVICE -> InstanceStatus.MAINTENANCE;
            };
        }

        /** Whether an operator sets this status, as opposed to the instance reporting its own health. */
        boolean isDecision() {
            return this == UP || this == OUT_OF_SERVICE;
        }
    }
}
