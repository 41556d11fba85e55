package dev.pharos.discovery.etcdnaming;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.discovery.internal.InstanceCodec;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.value.Bytes;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the endpoints of one target in the format of etcd's Go package {@code naming}: keys are
 * {@code TARGET/ANYTHING}, values {@code {"Op":0,"Addr":"10.0.0.7:9090","Metadata":null}}.
 */
record EtcdNamingCodec(String target) implements InstanceCodec {
    private static final String PORT_NAME = "grpc";
    private static final String OPERATION_FIELD = "Op";
    private static final int ADD_OPERATION = 0;
    private static final String ADDRESS_FIELD = "Addr";
    private static final String METADATA_FIELD = "Metadata";

    EtcdNamingCodec {
        if (target.isEmpty() || target.endsWith("/")) {
            throw new IllegalArgumentException("the target must not be empty or end with a slash: \"" + target + "\"");
        }
    }

    String prefix() {
        return target + "/";
    }

    /** Returns the target as the name of a service, in which slashes are escaped. */
    String service() {
        return escapeSlashes(target);
    }

    private static String escapeSlashes(String path) {
        return path.replace("%", "%25").replace("/", "%2F");
    }

    @Override
    public Optional<ParsedKey> parseKey(Bytes key) {
        String suffix = key.toUtf8().substring(prefix().length());
        return suffix.isEmpty()
                ? Optional.empty()
                : Optional.of(new ParsedKey(service(), KeyType.INSTANCE, escapeSlashes(suffix)));
    }

    @Override
    public ServiceInstance decode(ParsedKey parsedKey, Bytes value) {
        try {
            JsonObject json = JsonParser.parseString(value.toUtf8()).getAsJsonObject();
            String address = json.get(ADDRESS_FIELD).getAsString();
            int colon = address.lastIndexOf(':');
            return new ServiceInstance(
                    parsedKey.service(),
                    parsedKey.id(),
                    withoutBrackets(address.substring(0, colon)),
                    Map.of(PORT_NAME, Integer.parseInt(address.substring(colon + 1))),
                    new InstanceAttributes("", "", Set.of(), metadata(json.get(METADATA_FIELD))),
                    ServiceInstance.DEFAULT_WEIGHT,
                    InstanceStatus.UP,
                    Instant.EPOCH);
        } catch (RuntimeException malformed) {
            throw new IllegalArgumentException("not an endpoint in etcd's naming format: " + value.toUtf8(), malformed);
        }
    }

    /** Removes the brackets of an IPv6 address. */
    private static String withoutBrackets(String host) {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    /** Reads the metadata. Go programs may write any JSON there; anything but an object is ignored. */
    private static Map<String, String> metadata(@Nullable JsonElement element) {
        Map<String, String> metadata = new LinkedHashMap<>();
        if (element instanceof JsonObject object) {
            object.entrySet()
                    .forEach(entry -> metadata.put(
                            entry.getKey(),
                            entry.getValue().isJsonPrimitive()
                                    ? entry.getValue().getAsString()
                                    : entry.getValue().toString()));
        }
        return metadata;
    }

    static Bytes value(String address, Map<String, String> metadata) {
        JsonObject json = new JsonObject();
        json.addProperty(OPERATION_FIELD, ADD_OPERATION);
        json.addProperty(ADDRESS_FIELD, address);
        if (metadata.isEmpty()) {
            json.add(METADATA_FIELD, JsonNull.INSTANCE);
        } else {
            JsonObject fields = new JsonObject();
            metadata.forEach(fields::addProperty);
            json.add(METADATA_FIELD, fields);
        }
        return Bytes.fromUtf8(json.toString());
    }
}
