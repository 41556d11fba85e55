package dev.pharos.agent.compat.consul;

import static dev.pharos.runtime.text.JsonBuilder.object;

import com.google.gson.JsonObject;
import dev.pharos.agent.compat.HttpStatusException;
import dev.pharos.agent.compat.JsonFields;
import dev.pharos.discovery.health.probe.Health;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.runtime.text.JsonBuilder;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a health check.
 *
 * @param type such as {@code ttl} or {@code http}
 * @param isOfNode whether it applies to all services of its node
 */
record ConsulCheck(String id, String name, String notes, String type, Health health, String output, boolean isOfNode) {
    static final String MAINTENANCE = "maintenance";
    static final String OF_NODE = "_of_node:";

    /** A node is listed as long as it has instances, so this check always passes. */
    static final ConsulCheck NODE_ALIVE = new ConsulCheck(
            "serfHealth", "Serf Health Status", "", "", Health.PASSING, "Agent alive and reachable", true);

    static final Pattern RESERVED =
            Pattern.compile("(?s)serfHealth|_(node_maintenance|service_maintenance|of_node|override).*");

    static final int MAX_OUTPUT_LENGTH = 4096;

    /** @param serviceId empty for the node */
    static ConsulCheck maintenance(String serviceId, String reason) {
        boolean isOfNode = serviceId.isEmpty();
        String notes = reason.isEmpty()
                ? "Maintenance mode is enabled for this " + (isOfNode ? "node" : "service")
                        + ", but no reason was provided. This is a default message."
                : reason;
        String id = isOfNode ? "_node_maintenance" : "_service_maintenance:" + serviceId;
        String name = isOfNode ? "Node Maintenance Mode" : "Service Maintenance Mode";
        return new ConsulCheck(id, name, notes, MAINTENANCE, Health.FAILING, "", isOfNode);
    }

    static Health parseStatus(String status) {
        return Stream.of(Health.values())
                .filter(health -> statusOf(health).equals(status))
                .findFirst()
                .orElseThrow(() -> new HttpStatusException(
                        400, "Invalid check status: '" + status + "'; use passing, warning or critical"));
    }

    static String statusOf(Health health) {
        return switch (health) {
            case PASSING -> "passing";
            case DEGRADED -> "warning";
            case FAILING -> "critical";
        };
    }

    /** Returns the status that an instance with these checks has in the registry. */
    static InstanceStatus worstOf(List<ConsulCheck> checks) {
        return checks.stream()
                .map(check -> check.type.equals(MAINTENANCE) ? InstanceStatus.MAINTENANCE : check.health.status())
                .reduce(InstanceStatus.UP, InstanceStatus::orWorse);
    }

    /** Reads what {@link #toStored} has written. */
    static ConsulCheck fromStored(JsonFields fields) {
        return new ConsulCheck(
                fields.text("CheckID"),
                fields.text("Name"),
                fields.text("Notes"),
                fields.text("Type"),
                parseStatus(fields.text("Status")),
                fields.text("Output"),
                fields.flag("OfNode"));
    }

    JsonObject toStored() {
        return (isOfNode ? ownFields().with("OfNode", true) : ownFields()).build();
    }

    private JsonBuilder ownFields() {
        return object("CheckID", id)
                .with("Name", name)
                .with("Status", statusOf(health))
                .with("Notes", notes)
                .with("Output", output)
                .with("Type", type);
    }

    /** @param service left out for a check of the node */
    JsonObject toJson(String node, @Nullable ConsulService service, long createIndex, long modifyIndex) {
        ConsulService own = isOfNode ? null : service;
        return ownFields()
                .with("Node", node)
                .with("ServiceID", own != null ? own.id() : "")
                .with("ServiceName", own != null ? own.name() : "")
                .with("ServiceTags", own != null ? own.tags() : List.of())
                .with("Definition", new JsonObject())
                .with("CreateIndex", createIndex)
                .with("ModifyIndex", modifyIndex)
                .build();
    }

    /** The output may differ, because an instance gets a new output only with its next change. */
    boolean isSameOfNode(ConsulCheck other) {
        return isOfNode && other.isOfNode && id.equals(other.id) && health == other.health;
    }

    /** Converts a check of the node into a check of a service. */
    ConsulCheck forService(String serviceId) {
        return new ConsulCheck(OF_NODE + serviceId + ":" + id, name, notes, type, health, output, false);
    }

    /** Returns this state as an operator's override for a service. */
    ConsulCheck asOverride(String serviceId) {
        return new ConsulCheck("_override:" + serviceId, "Operator's override", "", "", health, output, false);
    }

    /** Whether an agent could have given this check to a service. Some ids have a meaning for other services. */
    boolean isPossibleFor(String serviceId) {
        return !RESERVED.matcher(id).matches()
                || id.equals(maintenance(isOfNode ? "" : serviceId, "").id());
    }

    ConsulCheck with(Health otherHealth, String otherOutput) {
        String kept = otherOutput.substring(0, Math.min(otherOutput.length(), MAX_OUTPUT_LENGTH));
        return new ConsulCheck(id, name, notes, type, otherHealth, kept, isOfNode);
    }
}
