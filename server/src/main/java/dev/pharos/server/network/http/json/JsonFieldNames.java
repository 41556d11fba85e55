package dev.pharos.server.network.http.json;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the fields of a message by all names that clients may use: those of the schema and those in lowerCamelCase.
 * Thread-safe.
 */
final class JsonFieldNames {
    /** One entry per message type of the schema. */
    private static final Map<Descriptor, Map<String, FieldDescriptor>> BY_MESSAGE = new ConcurrentHashMap<>();

    private JsonFieldNames() {}

    static Map<String, FieldDescriptor> of(Descriptor message) {
        return BY_MESSAGE.computeIfAbsent(message, JsonFieldNames::collect);
    }

    private static Map<String, FieldDescriptor> collect(Descriptor message) {
        Map<String, FieldDescriptor> names = new HashMap<>();
        for (FieldDescriptor field : message.getFields()) {
            names.put(field.getJsonName(), field);
        }
        // A name in the schema takes precedence over the lowerCamelCase name of another field.
        for (FieldDescriptor field : message.getFields()) {
            names.put(field.getName(), field);
        }
        return Map.copyOf(names);
    }
}
