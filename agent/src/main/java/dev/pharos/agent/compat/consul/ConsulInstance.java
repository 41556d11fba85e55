package dev.pharos.agent.compat.consul;

import static dev.pharos.runtime.text.JsonBuilder.object;

import com.google.gson.JsonObject;
import dev.pharos.agent.compat.JsonFields;
import dev.pharos.agent.compat.consul.ConsulService.Address;
import dev.pharos.agent.compat.consul.ConsulService.Weights;
import dev.pharos.discovery.health.probe.Health;
import dev.pharos.discovery.health.probe.ProbeResult;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.runtime.text.JsonBuilder;
import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** Translates between an instance of the registry and Consul's node, service and checks. */
record ConsulInstance(Node node, ConsulService service, List<ConsulCheck> checks) {
    private static final String SECURE_PORT = "https";

    /** Spring Cloud Consul's key for an instance with TLS. */
    private static final String SECURE = "secure";

    private static final int MAX_WEIGHT = 10_000;

    /** Includes the checks of the node. Limited because lists repeat the tags for each check. */
    private static final int MAX_CHECKS = 2 * LocalServices.MAX_CHECKS_OF_INSTANCE;

    /** A machine. An instance that names no node gets a node that is named after its host. */
    record Node(String name, String address, String site) {
        static final Map<String, String> META = Map.of("consul-network-segment", "");

        String id() {
            return UUID.nameUUIDFromBytes((site + "/" + name).getBytes(StandardCharsets.UTF_8))
                    .toString();
        }

        JsonObject toJson(String metaField, long createIndex, long modifyIndex) {
            String family = address.contains(":") ? "_ipv6" : "_ipv4";
            return object("ID", id())
                    .with("Node", name)
                    .with("Address", address)
                    .with("Datacenter", site)
                    .with(
                            "TaggedAddresses",
                            object("lan", address)
                                    .with("lan" + family, address)
                                    .with("wan", address)
                                    .with("wan" + family, address))
                    .with(metaField, META)
                    .with("CreateIndex", createIndex)
                    .with("ModifyIndex", modifyIndex)
                    .build();
        }
    }

    /**
     * Returns the instance for the registry. Its origin holds the whole registration, so every agent can return it.
     *
     * @param zone used if the metadata names none
     */
    ServiceInstance toRegistry(String zone, Instant registeredAt) {
        InstanceStatus status = ConsulCheck.worstOf(checks);
        Map<String, String> metadata = new HashMap<>(service.meta());
        metadata.keySet()
                .removeAll(Set.of(InstanceAttributes.SITE, InstanceAttributes.HEALTH, InstanceAttributes.WAN_ADDRESS));
        metadata.put(InstanceAttributes.NODE, node.name());
        reason().ifPresent(reason -> metadata.put(InstanceAttributes.HEALTH, reason));
        Address wan = service.taggedAddresses().get("wan");
        if (wan != null && !wan.host().isEmpty()) {
            metadata.put(
                    InstanceAttributes.WAN_ADDRESS,
                    NetUtil.toSocketAddressString(wan.host(), wan.port()).replaceFirst(":0$", ""));
        }
        JsonBuilder origin = object("NodeAddress", node.address())
                .with("Service", service.toJson())
                .with("Checks", checks.stream().map(ConsulCheck::toStored).toList());
        int port = service.address().port();
        String portName = "true".equals(metadata.get(SECURE)) ? SECURE_PORT : RegistrationRequest.MAIN_PORT;
        return new ServiceInstance(
                service.name(),
                idInRegistry(node, service.id()),
                host(),
                port == 0 ? Map.of() : Map.of(portName, port),
                new InstanceAttributes(
                        metadata.getOrDefault("zone", zone),
                        metadata.getOrDefault("version", ""),
                        new HashSet<>(service.tags()),
                        metadata,
                        object("consul", origin).toString()),
                weightInRegistry(status),
                status,
                registeredAt);
    }

    /** Consul's ids are unique only on their node. */
    static String idInRegistry(Node node, String id) {
        return (node.name() + ":" + id).replace("%", "%25").replace("/", "%2F");
    }

    private String host() {
        return service.address().host().isEmpty()
                ? node.address()
                : service.address().host();
    }

    private Optional<String> reason() {
        return checks.stream()
                .filter(check -> check.health() != Health.PASSING)
                .max(Comparator.comparing(check -> ConsulCheck.worstOf(List.of(check))))
                .map(check -> new ProbeResult(
                                check.health(),
                                check.id() + ": " + (check.output().isEmpty() ? check.notes() : check.output()))
                        .reason());
    }

    /** The registry halves the weight of a degraded instance by itself. */
    private int weightInRegistry(InstanceStatus status) {
        Weights weights = service.weights();
        int weight = status == InstanceStatus.DEGRADED && weights.warning() < weights.passing()
                ? 2 * weights.warning()
                : weights.passing();
        return Math.min(weight, MAX_WEIGHT) * ServiceInstance.DEFAULT_WEIGHT;
    }

    /**
     * Describes any instance.
     *
     * @param site used if the instance isn't imported
     * @param unit see {@link dev.pharos.agent.compat.GuardedView#weightUnit}
     */
    static ConsulInstance of(ServiceInstance instance, String site, int unit) {
        Node node = new Node(
                instance.attributes().metadata().getOrDefault(InstanceAttributes.NODE, instance.host()),
                instance.host(),
                instance.site().equals(SiteShare.LOCAL) ? site : instance.site());
        return asRegistered(instance, node)
                .map(registered -> registered.adjustedTo(instance, unit))
                .orElseGet(() ->
                        new ConsulInstance(node, describe(instance, unit), List.of(checkOf(instance, instance.id()))));
    }

    private static Optional<ConsulInstance> asRegistered(ServiceInstance instance, Node node) {
        return JsonFields.parseOrigin(instance, "consul", origin -> fromOrigin(origin, node))
                .filter(registered -> registered.service.name().equals(instance.service())
                        && registered.checks.size() <= MAX_CHECKS
                        && registered.checks.stream().allMatch(check -> check.isPossibleFor(registered.service.id())));
    }

    private static ConsulInstance fromOrigin(JsonFields origin, Node node) {
        return new ConsulInstance(
                new Node(node.name(), origin.text("NodeAddress"), node.site()),
                ConsulService.parse(origin.object("Service")),
                origin.objects("Checks").stream().map(ConsulCheck::fromStored).toList());
    }

    /** Applies what operators, links and failover have changed. */
    private ConsulInstance adjustedTo(ServiceInstance instance, int unit) {
        InstanceStatus own = ConsulCheck.worstOf(checks);
        boolean isSameWeight = instance.weight() == weightInRegistry(own);
        Address address = new Address(
                instance.host().equals(host()) ? service.address().host() : instance.host(), portOf(instance));
        String id = service.id() + (instance.id().endsWith("@" + instance.site()) ? "@" + instance.site() : "");
        List<ConsulCheck> shown = new ArrayList<>(instance.status().compareTo(own) < 0 ? List.of() : checks);
        if (instance.status() != own || (instance.weight() == 0 && !isSameWeight)) {
            ConsulCheck added = checkOf(instance, id);
            shown.add(added.type().equals(ConsulCheck.MAINTENANCE) ? added : added.asOverride(id));
        }
        Weights weights = isSameWeight && unit > 1 ? service.weights() : weightsOf(instance, unit);
        return new ConsulInstance(node, service.with(id, address, weights), shown);
    }

    private static int portOf(ServiceInstance instance) {
        return instance.ports().isEmpty() ? 0 : instance.port();
    }

    private static Weights weightsOf(ServiceInstance instance, int unit) {
        int weight = Math.max(1, instance.weight() / unit);
        return new Weights(weight, Math.max(1, weight / 2));
    }

    private static ConsulService describe(ServiceInstance instance, int unit) {
        InstanceAttributes attributes = instance.attributes();
        Map<String, String> meta = new TreeMap<>(Map.of("zone", attributes.zone(), "version", attributes.version()));
        meta.values().removeIf(String::isEmpty);
        meta.putAll(attributes.metadata());
        meta.keySet().removeAll(Set.of(InstanceAttributes.NODE, InstanceAttributes.HEALTH));
        if (instance.ports().keySet().stream().limit(1).anyMatch(SECURE_PORT::equals)) {
            meta.put(SECURE, "true");
        }
        return new ConsulService(
                instance.id(),
                instance.service(),
                List.copyOf(attributes.tags()),
                new Address(instance.host(), portOf(instance)),
                Map.of(),
                meta,
                weightsOf(instance, unit),
                false);
    }

    /** Every instance has a check, because Fabio finds services only through their checks. */
    private static ConsulCheck checkOf(ServiceInstance instance, String id) {
        String reason = instance.attributes().metadata().getOrDefault(InstanceAttributes.HEALTH, "");
        if (instance.status() == InstanceStatus.MAINTENANCE) {
            return ConsulCheck.maintenance(id, reason);
        }
        Health health = !instance.isAvailable()
                ? Health.FAILING
                : instance.status() == InstanceStatus.UP ? Health.PASSING : Health.DEGRADED;
        String state = instance.isAvailable() ? instance.status().text() : instance.unavailableReason();
        return new ConsulCheck(
                "service:" + id,
                "Service '" + instance.service() + "' check",
                "",
                "ttl",
                health,
                reason.isEmpty() ? state : state + ": " + reason,
                false);
    }

    boolean isPassing() {
        return ConsulCheck.worstOf(checks) == InstanceStatus.UP;
    }
}
