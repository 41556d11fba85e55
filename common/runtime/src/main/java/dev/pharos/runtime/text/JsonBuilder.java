package dev.pharos.runtime.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Builds a JSON object. Empty optionals are left out. Not thread-safe. */
public final class JsonBuilder {
    private final JsonObject object = new JsonObject();

    public static JsonBuilder object(String name, Object value) {
        return new JsonBuilder().with(name, value);
    }

    /** Starts with the fields of another object, which stays as it is. */
    public static JsonBuilder copyOf(JsonObject other) {
        JsonBuilder copy = new JsonBuilder();
        other.asMap().forEach(copy::with);
        return copy;
    }

    /**
     * Adds or replaces a field.
     *
     * @param value a string, number, boolean, JSON value or other builder, or an optional, collection or map of them
     */
    public JsonBuilder with(String name, Object value) {
        if (value instanceof Optional<?> optional) {
            optional.ifPresent(present -> with(name, present));
        } else if (value instanceof OptionalLong optional) {
            optional.ifPresent(present -> with(name, present));
        } else {
            object.add(name, toJson(value));
        }
        return this;
    }

    public JsonObject build() {
        return object;
    }

    public boolean has(String name) {
        return object.has(name);
    }

    public static JsonElement toJson(Object value) {
        if (value instanceof Collection<?> values) {
            JsonArray array = new JsonArray();
            values.forEach(each -> array.add(toJson(each)));
            return array;
        }
        if (value instanceof Map<?, ?> map) {
            JsonBuilder fields = new JsonBuilder();
            map.forEach((name, each) -> fields.with(name.toString(), each));
            return fields.object;
        }
        if (value instanceof JsonBuilder fields) {
            return fields.object;
        }
        if (value instanceof Number number) {
            return new JsonPrimitive(number);
        }
        if (value instanceof Boolean truth) {
            return new JsonPrimitive(truth);
        }
        return value instanceof JsonElement json ? json : new JsonPrimitive((String) value);
    }

    /** Returns the object in one line. */
    @Override
    public String toString() {
        return object.toString();
    }
}
