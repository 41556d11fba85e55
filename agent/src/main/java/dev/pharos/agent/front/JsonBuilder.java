package dev.pharos.agent.front;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Collection;
import java.util.Map;

/** Builds JSON from texts, numbers, flags, maps, collections, and other JSON or builders. */
public final class JsonBuilder {
    private final JsonObject object = new JsonObject();

    private JsonBuilder() {}

    public static JsonBuilder object(String name, Object value) {
        return new JsonBuilder().with(name, value);
    }

    /** Starts with the fields of another object, which stays as it is. */
    public static JsonBuilder copyOf(JsonObject other) {
        JsonBuilder copy = new JsonBuilder();
        other.asMap().forEach(copy::with);
        return copy;
    }

    /** Adds or replaces a field. */
    public JsonBuilder with(String name, Object value) {
        object.add(name, toJson(value));
        return this;
    }

    public JsonObject build() {
        return object;
    }

    public static JsonElement toJson(Object value) {
        if (value instanceof JsonElement json) {
            return json;
        } else if (value instanceof JsonBuilder builder) {
            return builder.object;
        } else if (value instanceof Map<?, ?> map) {
            JsonBuilder builder = new JsonBuilder();
            map.forEach((name, each) -> builder.with((String) name, each));
            return builder.object;
        } else if (value instanceof Collection<?> items) {
            JsonArray array = new JsonArray(items.size());
            items.forEach(each -> array.add(toJson(each)));
            return array;
        } else if (value instanceof Number number) {
            return new JsonPrimitive(number);
        }
        return value instanceof Boolean flag ? new JsonPrimitive(flag) : new JsonPrimitive((String) value);
    }
}
