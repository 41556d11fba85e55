package dev.pharos.cli.pharos.services;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.cli.pharos.services.RegistryReader.ServiceRecord;
import dev.pharos.client.lease.LeaseInfo;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.wire.value.Bytes;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;

/** Converts services and instances to JSON. Stored values keep the names that they have in the registry. */
final class RegistryJson {
    private RegistryJson() {}

    static <T> JsonArray list(Collection<T> all, Function<T, JsonElement> form) {
        JsonArray list = new JsonArray();
        all.forEach(one -> list.add(form.apply(one)));
        return list;
    }

    static JsonObject of(ServiceRecord service) {
        JsonObject object = new JsonObject();
        object.addProperty("service", service.name());
        object.addProperty("instances", service.instances().size());
        object.addProperty("available", service.available());
        JsonObject states = new JsonObject();
        service.states().forEach((state, number) -> states.addProperty(state.text(), number));
        object.add("states", states);
        object.add("settings", of(service.settings()));
        return object;
    }

    static JsonObject of(ServiceSettings settings) {
        return parse(DiscoveryJsonCodec.encode(settings));
    }

    /** An instance as consumers see it. */
    static JsonObject of(ServiceInstance instance) {
        JsonObject object = withServiceAndId(instance.service(), instance.id());
        parse(DiscoveryJsonCodec.encode(instance)).asMap().forEach(object::add);
        object.addProperty("available", instance.isAvailable());
        return object;
    }

    private static JsonObject withServiceAndId(String service, String id) {
        JsonObject object = new JsonObject();
        object.addProperty("service", service);
        object.addProperty("id", id);
        return object;
    }

    private static JsonObject parse(Bytes text) {
        return JsonParser.parseString(text.toUtf8()).getAsJsonObject();
    }

    /** An instance as consumers see it, with the values that it reports and the override of an operator. */
    static JsonObject of(InstanceRecord record) {
        JsonObject object = record.instance()
                .map(RegistryJson::of)
                .orElseGet(() -> withServiceAndId(record.service(), record.id()));
        object.addProperty("absent", record.isAbsent());
        record.reported().ifPresent(reported -> {
            JsonObject reportedJson = new JsonObject();
            reportedJson.addProperty("status", reported.status().text());
            reportedJson.addProperty("weight", reported.weight());
            object.add("itself", reportedJson);
        });
        record.override().ifPresent(override -> object.add("adjustment", parse(DiscoveryJsonCodec.encode(override))));
        object.addProperty("revision", record.revision());
        if (!record.problem().isEmpty()) {
            object.addProperty("unreadable", record.problem());
        }
        return object;
    }

    /** An instance with its leases. */
    static JsonObject of(InstanceRecord record, Optional<LeaseInfo> lease, Optional<LeaseInfo> overrideLease) {
        JsonObject object = of(record);
        lease.ifPresent(found -> object.add("lease", of(found)));
        overrideLease.ifPresent(found -> object.add("adjustmentLease", of(found)));
        return object;
    }

    private static JsonObject of(LeaseInfo lease) {
        JsonObject object = new JsonObject();
        object.addProperty("id", Long.toHexString(lease.id()));
        object.addProperty("ttlSeconds", lease.ttl().toSeconds());
        object.addProperty("remainingSeconds", lease.remaining().toSeconds());
        return object;
    }
}
