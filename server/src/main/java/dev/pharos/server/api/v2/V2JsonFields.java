package dev.pharos.server.api.v2;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.v2.V2Api.V2HttpException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the JSON of members, users and roles as Go does: names match in any case, and null is the same as a missing
 * field. A field of the wrong type throws a {@link V2HttpException}.
 */
record V2JsonFields(JsonObject json) {

    static V2JsonFields parse(byte[] text) {
        try {
            return new V2JsonFields(as(JsonObject.class, JsonParser.parseString(new String(text, UTF_8))));
        } catch (JsonParseException malformed) {
            throw invalid();
        }
    }

    private static V2HttpException invalid() {
        return new V2HttpException(400, "Invalid JSON in request body.");
    }

    private static <T> T as(Class<T> type, JsonElement value) {
        if (!type.isInstance(value)) {
            throw invalid();
        }
        return type.cast(value);
    }

    private Optional<JsonElement> field(String name) {
        return json.entrySet().stream()
                .filter(field -> field.getKey().equalsIgnoreCase(name)
                        && !field.getValue().isJsonNull())
                .map(Map.Entry::getValue)
                .findFirst();
    }

    String string(String name) {
        return field(name).map(V2JsonFields::string).orElse("");
    }

    private static String string(JsonElement value) {
        if (!as(JsonPrimitive.class, value).isString()) {
            throw invalid();
        }
        return value.getAsString();
    }

    List<String> strings(String name) {
        return Objects.requireNonNullElse(stringsOrNull(name), List.of());
    }

    @Nullable
    List<String> stringsOrNull(String name) {
        return field(name)
                .map(list -> as(JsonArray.class, list).asList().stream()
                        .map(V2JsonFields::string)
                        .toList())
                .orElse(null);
    }

    V2JsonFields object(String name) {
        return new V2JsonFields(
                field(name).map(value -> as(JsonObject.class, value)).orElseGet(JsonObject::new));
    }

    /** Go writes null for a list that was never set. */
    static JsonElement array(@Nullable List<String> strings) {
        return strings == null ? JsonNull.INSTANCE : JsonBuilder.toJson(strings);
    }
}
