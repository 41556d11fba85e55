package dev.pharos.server.network.http.json;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import dev.pharos.wire.error.EtcdError;
import java.io.IOException;
import java.io.StringReader;
import java.util.BitSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Parses protobuf messages from JSON. Field names may be those of the schema or in lowerCamelCase, unknown fields are
 * ignored, {@code null} means absent, and duplicate names are errors.
 */
public final class ProtobufJsonReader {
    /** Three levels for each of 500 nested transactions, and some for the content of the innermost one. */
    private static final int MAX_LEVELS = 1510;

    private static final int MAX_OBJECTS = 100_000;

    private final int maxOperations;
    private long objectsLeft;

    private ProtobufJsonReader(int maxOperations) {
        this.maxOperations = maxOperations;
        this.objectsLeft = MAX_OBJECTS + 4L * maxOperations;
    }

    /**
     * Parses an object into a builder.
     *
     * @param maxOperations maximum number of objects in one array; only transactions have such arrays
     * @throws InvalidJsonException if the text isn't JSON, a known field has the wrong type, or there are too many
     *     objects
     */
    public static void read(String json, Message.Builder builder, int maxOperations) {
        try (JsonReader reader = new JsonReader(new StringReader(json))) {
            reader.setStrictness(Strictness.STRICT);
            reader.setNestingLimit(MAX_LEVELS);
            new ProtobufJsonReader(maxOperations).object(reader, builder);
        } catch (IOException | IllegalStateException | NumberFormatException malformed) {
            throw new InvalidJsonException("proto: syntax error: " + firstLine(malformed), malformed);
        }
    }

    private static String firstLine(Exception malformed) {
        return String.valueOf(malformed.getMessage()).lines().findFirst().orElse("malformed JSON");
    }

    private void object(JsonReader reader, Message.Builder builder) throws IOException {
        if (--objectsLeft < 0) {
            throw tooMany();
        }
        Map<String, FieldDescriptor> names = JsonFieldNames.of(builder.getDescriptorForType());
        BitSet seen = new BitSet();
        reader.beginObject();
        while (reader.hasNext()) {
            String name = reader.nextName();
            FieldDescriptor field = names.get(name);
            if (field == null) {
                reader.skipValue();
                continue;
            }
            if (seen.get(field.getIndex())) {
                throw new InvalidJsonException("proto: duplicate field \"" + name + "\"");
            }
            seen.set(field.getIndex());
            field(reader, field, builder);
        }
        reader.endObject();
    }

    private static InvalidJsonException tooMany() {
        return new InvalidJsonException(EtcdError.TOO_MANY_OPERATIONS.message());
    }

    private void field(JsonReader reader, FieldDescriptor field, Message.Builder builder) throws IOException {
        if (reader.peek() == JsonToken.NULL) {
            reader.nextNull();
        } else if (field.isRepeated()) {
            require(reader, field, JsonToken.BEGIN_ARRAY);
            reader.beginArray();
            while (reader.hasNext()) {
                if (field.getJavaType() == JavaType.MESSAGE && builder.getRepeatedFieldCount(field) == maxOperations) {
                    throw tooMany();
                }
                value(reader, field, builder).ifPresent(value -> builder.addRepeatedField(field, value));
            }
            reader.endArray();
        } else {
            if (field.getContainingOneof() != null && builder.hasOneof(field.getContainingOneof())) {
                throw new InvalidJsonException(
                        "proto: oneof " + field.getContainingOneof().getFullName() + " is already set");
            }
            value(reader, field, builder).ifPresent(value -> builder.setField(field, value));
        }
    }

    /** Parses a value. Empty for an unknown name of an enum value, which is ignored. */
    private Optional<Object> value(JsonReader reader, FieldDescriptor field, Message.Builder builder)
            throws IOException {
        return switch (field.getJavaType()) {
            case INT, LONG, FLOAT, DOUBLE -> Optional.of(JsonScalarReader.number(field, text(reader, field)));
            case BOOLEAN -> {
                require(reader, field, JsonToken.BOOLEAN);
                yield Optional.of(reader.nextBoolean());
            }
            case STRING -> {
                require(reader, field, JsonToken.STRING);
                yield Optional.of(reader.nextString());
            }
            case BYTE_STRING -> {
                require(reader, field, JsonToken.STRING);
                yield Optional.of(JsonScalarReader.bytes(field, reader.nextString()));
            }
            case ENUM ->
                reader.peek() == JsonToken.NUMBER
                        ? Optional.of(JsonScalarReader.enumNumber(field, reader.nextString()))
                        : Optional.ofNullable(field.getEnumType().findValueByName(text(reader, field)));
            case MESSAGE -> {
                require(reader, field, JsonToken.BEGIN_OBJECT);
                Message.Builder nestedBuilder = builder.newBuilderForField(field);
                object(reader, nestedBuilder);
                yield Optional.of(nestedBuilder.build());
            }
        };
    }

    /** The text of a number or string. */
    private static String text(JsonReader reader, FieldDescriptor field) throws IOException {
        if (reader.peek() != JsonToken.NUMBER) {
            require(reader, field, JsonToken.STRING);
        }
        return reader.nextString();
    }

    private static void require(JsonReader reader, FieldDescriptor field, JsonToken expected) throws IOException {
        JsonToken found = reader.peek();
        if (found != expected) {
            throw JsonScalarReader.invalid(
                    field, found.name().toLowerCase(Locale.ROOT).replace('_', ' '));
        }
    }
}
