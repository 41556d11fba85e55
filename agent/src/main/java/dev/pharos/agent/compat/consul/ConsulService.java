package dev.pharos.agent.compat.consul;

import static dev.pharos.agent.compat.HttpStatusException.require;
import static dev.pharos.runtime.text.JsonBuilder.object;

import com.google.gson.JsonObject;
import dev.pharos.agent.compat.JsonFields;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An instance as Consul describes it.
 *
 * @param id unique on its node
 */
record ConsulService(
        String id,
        String name,
        List<String> tags,
        Address address,
        Map<String, Address> taggedAddresses,
        Map<String, String> meta,
        Weights weights,
        boolean enableTagOverride) {
    private static final Pattern META_KEY = Pattern.compile("(?!consul-)[\\w-]{1,128}");
    private static final int MAX_TAGS = 128;
    private static final int MAX_META_PAIRS = 64;
    private static final int MAX_META_LENGTH = 512;
    private static final int MAX_NAME_LENGTH = 256;
    private static final int MAX_NUMBER = 65_535;

    /**
     * @param host empty for the address of the node
     * @param port 0 for none
     */
    record Address(String host, int port) {
        static Address parse(JsonFields fields) {
            String host = fields.text("Address");
            require(
                    host.matches("[\\w.:%-]{0,255}") && !Set.of("0.0.0.0", "::").contains(host),
                    "Invalid service address");
            return new Address(host, (int) fields.number("Port", 0, MAX_NUMBER));
        }

        JsonObject toJson() {
            return object("Address", host).with("Port", port).build();
        }
    }

    record Weights(int passing, int warning) {
        static Weights parse(JsonFields service) {
            JsonFields fields = service.object("Weights");
            if (fields.json().isEmpty()) {
                return new Weights(1, 1);
            }
            Weights weights = new Weights(
                    (int) fields.number("Passing", 0, MAX_NUMBER), (int) fields.number("Warning", 0, MAX_NUMBER));
            require(weights.passing > 0, "Invalid Weights: Passing must be greater than 0");
            return weights;
        }

        JsonObject toJson() {
            return object("Passing", passing).with("Warning", warning).build();
        }
    }

    /** Reads the fields of a registration, apart from its checks. */
    static ConsulService parse(JsonFields fields) {
        String name = fields.text("Name", fields.text("Service"));
        require(!name.isEmpty(), "Missing service name");
        require(name.indexOf('/') < 0, "Invalid service name: it must not contain a slash");
        String id = fields.text("ID", name);
        require(
                Stream.of(id, name)
                        .allMatch(text ->
                                text.length() <= MAX_NAME_LENGTH && text.chars().noneMatch(Character::isISOControl)),
                "Invalid service name or ID: each is limited to " + MAX_NAME_LENGTH + " printable characters");
        require(fields.texts("Tags").size() <= MAX_TAGS, "Invalid Tags: a service is limited to " + MAX_TAGS + " tags");
        Map<String, Address> tagged = new TreeMap<>();
        JsonFields addresses = fields.object("TaggedAddresses");
        addresses.json().keySet().forEach(tag -> tagged.put(tag, Address.parse(addresses.object(tag))));
        return new ConsulService(
                id,
                name,
                fields.texts("Tags"),
                Address.parse(fields),
                tagged,
                parseMeta(fields.object("Meta")),
                Weights.parse(fields),
                fields.flag("EnableTagOverride"));
    }

    private static Map<String, String> parseMeta(JsonFields fields) {
        Map<String, String> meta = fields.asTexts();
        require(meta.size() <= MAX_META_PAIRS, "Invalid Service Meta: the limit is " + MAX_META_PAIRS + " pairs");
        meta.forEach((key, value) -> require(
                META_KEY.matcher(key).matches() && value.length() <= MAX_META_LENGTH,
                "Invalid Service Meta: the key '" + key
                        + "' must consist of 1 to 128 letters, digits, - and _, and must not begin with consul-; its"
                        + " value is limited to "
                        + MAX_META_LENGTH + " characters"));
        return meta;
    }

    /** Returns this service with its name after its ID, for when another service has the same ID. */
    ConsulService qualified() {
        return with(id + "/" + name, address, weights);
    }

    /** Returns the form in responses, which {@link #parse} also reads. */
    JsonObject toJson() {
        JsonObject json = object("ID", id)
                .with("Service", name)
                .with("Tags", tags)
                .with("Address", address.host)
                .with("Meta", meta)
                .with("Port", address.port)
                .with("Weights", weights.toJson())
                .with("EnableTagOverride", enableTagOverride)
                .build();
        JsonObject tagged = taggedAddressesToJson();
        if (!tagged.isEmpty()) {
            json.add("TaggedAddresses", tagged);
        }
        return json;
    }

    /** Consul adds an IP address under the tags of its family. */
    JsonObject taggedAddressesToJson() {
        JsonObject json = new JsonObject();
        if (NetUtil.isValidIpV4Address(address.host) || NetUtil.isValidIpV6Address(address.host)) {
            String family = address.host.contains(":") ? "_ipv6" : "_ipv4";
            json.add("lan" + family, address.toJson());
            json.add("wan" + family, address.toJson());
        }
        taggedAddresses.forEach((tag, other) -> json.add(tag, other.toJson()));
        return json;
    }

    ConsulService with(String otherId, Address otherAddress, Weights otherWeights) {
        return new ConsulService(
                otherId, name, tags, otherAddress, taggedAddresses, meta, otherWeights, enableTagOverride);
    }
}
