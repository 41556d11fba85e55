package dev.pharos.agent.compat;

import static dev.pharos.agent.compat.HttpStatusException.require;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import dev.pharos.formats.registry.ServiceInstance;
import java.io.StringReader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A JSON object in a request, read as leniently as Consul and Eureka do: case and underscores in names are ignored,
 * null means absent, and numbers may be strings. A value of the wrong type is rejected with 400. Not thread-safe.
 */
public final class JsonFields {
    /** Far more than a registration needs, which must fit into an instance's key twice. */
    static final int MAX_LENGTH = 32 << 10;

    public static final int MAX_DEPTH = 16;

    private final JsonObject object;
    private final Map<String, String> names = new HashMap<>();
    private final Set<String> asked = new HashSet<>();

    public JsonFields(JsonObject object) {
        this.object = object;
        object.keySet().forEach(name -> names.put(fold(name), name));
    }

    public static JsonFields parse(String text) {
        requireSize(text.length());
        JsonReader reader = new JsonReader(new StringReader(text));
        reader.setStrictness(Strictness.STRICT);
        reader.setNestingLimit(MAX_DEPTH);
        try {
            return new JsonFields(JsonParser.parseReader(reader).getAsJsonObject());
        } catch (JsonParseException | IllegalStateException malformed) {
            throw new HttpStatusException(
                    400, "Request decode failed: the body is not a valid JSON object, at " + reader.getPath());
        }
    }

    /** Reads what an API has stored in the origin of an instance; empty if it was registered in another way. */
    public static <T> Optional<T> parseOrigin(ServiceInstance instance, String api, Function<JsonFields, T> parser) {
        String origin = instance.attributes().origin();
        try {
            return origin.startsWith("{\"" + api + "\":")
                    ? Optional.of(parser.apply(parse(origin).object(api)))
                    : Optional.empty();
        } catch (HttpStatusException malformed) {
            // Any client that may register can write any origin.
            return Optional.empty();
        }
    }

    public static void requireSize(int length) {
        if (length > MAX_LENGTH) {
            throw new HttpStatusException(413, "the registration exceeds the limit of " + MAX_LENGTH + " bytes");
        }
    }

    private static String fold(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }

    public Optional<JsonElement> value(String name) {
        asked.add(fold(name));
        return Optional.ofNullable(names.get(fold(name))).map(object::get).filter(value -> !value.isJsonNull());
    }

    /** Whether a field is present and differs from the empty value of its type. */
    public boolean has(String name) {
        return value(name).filter(value -> !isEmpty(value)).isPresent();
    }

    private static boolean isEmpty(JsonElement value) {
        if (value.isJsonObject()) {
            return value.getAsJsonObject().asMap().values().stream().allMatch(JsonFields::isEmpty);
        }
        if (value.isJsonArray()) {
            return value.getAsJsonArray().isEmpty();
        }
        return value.isJsonNull() || Set.of("\"\"", "0", "false").contains(value.toString());
    }

    /** Returns an empty string for a missing field. */
    public String text(String name) {
        return value(name).map(value -> textOf(name, value)).orElse("");
    }

    public String text(String name, String ifEmpty) {
        return text(name).isEmpty() ? ifEmpty : text(name);
    }

    private static String textOf(String name, JsonElement value) {
        require(value.isJsonPrimitive() || value.isJsonNull(), "Request decode failed: " + name + " must be a string");
        return value.isJsonNull() ? "" : value.getAsString();
    }

    public long number(String name, long ifMissing, long max) {
        String text = text(name, Long.toString(ifMissing));
        require(
                text.matches("\\d{1,18}") && Long.parseLong(text) <= max,
                "Request decode failed: " + name + " must be an integer from 0 to " + max);
        return Long.parseLong(text);
    }

    public boolean flag(String name) {
        String text = text(name, "false");
        require(text.matches("(?i)true|false"), "Request decode failed: " + name + " must be true or false");
        return Boolean.parseBoolean(text);
    }

    /** Returns an empty object for a missing field. */
    public JsonFields object(String name) {
        return fieldsOf(name, value(name).orElseGet(JsonObject::new));
    }

    private static JsonFields fieldsOf(String name, JsonElement value) {
        boolean isEmpty = isEmpty(value);
        require(value.isJsonObject() || isEmpty, "Request decode failed: " + name + " must be an object");
        return new JsonFields(value.isJsonObject() ? value.getAsJsonObject() : new JsonObject());
    }

    private List<JsonElement> list(String name) {
        JsonElement value = value(name).orElseGet(JsonArray::new);
        require(value.isJsonArray(), "Request decode failed: " + name + " must be a list");
        return value.getAsJsonArray().asList();
    }

    public List<String> texts(String name) {
        return list(name).stream().map(value -> textOf(name, value)).toList();
    }

    public List<JsonFields> objects(String name) {
        return list(name).stream().map(value -> fieldsOf(name, value)).toList();
    }

    /** Returns all fields, as they are spelled. */
    public SortedMap<String, String> asTexts() {
        SortedMap<String, String> texts = new TreeMap<>();
        object.asMap().forEach((name, value) -> texts.put(name, textOf(name, value)));
        return texts;
    }

    public JsonObject json() {
        return object;
    }

    /** Whether all fields are empty. */
    public boolean isEmpty() {
        return isEmpty(object);
    }

    /** Rejects the fields that have not been read, except for empty ones, which newer clients add. */
    public void rejectOthers() {
        object.asMap()
                .forEach((name, value) -> require(
                        asked.contains(fold(name)) || isEmpty(value),
                        "Request decode failed: json: unknown field \"" + name + "\""));
    }
}
