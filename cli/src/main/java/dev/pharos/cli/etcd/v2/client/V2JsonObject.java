package dev.pharos.cli.etcd.v2.client;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.pharos.runtime.text.ByteText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A JSON object of the v2 API. The API omits empty fields, so a missing field reads as the zero value of its type. */
public final class V2JsonObject {
    private final JsonObject fields;

    V2JsonObject(JsonObject fields) {
        this.fields = fields;
    }

    /** Parses UTF-8; empty if the text isn't a JSON object. */
    public static Optional<V2JsonObject> parse(String text) {
        try {
            return JsonParser.parseString(ByteText.toUnicode(text)) instanceof JsonObject object
                    ? Optional.of(new V2JsonObject(object))
                    : Optional.empty();
        } catch (JsonParseException malformed) {
            return Optional.empty();
        }
    }

    /** The names of the fields. */
    public List<String> names() {
        return fields.keySet().stream().map(ByteText::ofUnicode).toList();
    }

    /** A string, a number or a boolean as text. */
    public String string(String name) {
        return fields.get(name) instanceof JsonPrimitive value ? ByteText.ofUnicode(value.getAsString()) : "";
    }

    public boolean isTrue(String name) {
        return string(name).equals("true");
    }

    public long number(String name) {
        return fields.get(name) instanceof JsonPrimitive value && value.isNumber() ? value.getAsLong() : 0;
    }

    public Optional<V2JsonObject> object(String name) {
        return fields.get(ByteText.toUnicode(name)) instanceof JsonObject object
                ? Optional.of(new V2JsonObject(object))
                : Optional.empty();
    }

    /** The objects in an array. */
    public List<V2JsonObject> objects(String name) {
        List<V2JsonObject> objects = new ArrayList<>();
        for (JsonElement element : array(name)) {
            if (element instanceof JsonObject object) {
                objects.add(new V2JsonObject(object));
            }
        }
        return objects;
    }

    /** The strings in an array. */
    public List<String> strings(String name) {
        List<String> strings = new ArrayList<>();
        for (JsonElement element : array(name)) {
            if (element instanceof JsonPrimitive value) {
                strings.add(ByteText.ofUnicode(value.getAsString()));
            }
        }
        return strings;
    }

    private Iterable<JsonElement> array(String name) {
        JsonElement field = fields.get(name);
        return field != null && field.isJsonArray() ? field.getAsJsonArray() : List.of();
    }
}
