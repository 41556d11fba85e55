package dev.pharos.server.network.http.json;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import dev.pharos.wire.error.EtcdError;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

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

    /**
     * The input isn't valid JSON, or doesn't match the expected message. The exception's message is sent to the client.
     */
    public static final class InvalidJsonException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        InvalidJsonException(String message) {
            super(message);
        }

        InvalidJsonException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * Finds the fields of a message by all names that clients may use: those of the schema and those in lowerCamelCase.
     * Thread-safe.
     */
    private static final class JsonFieldNames {
        /** One entry per message type of the schema. */
        private static final Map<Descriptor, Map<String, FieldDescriptor>> BY_MESSAGE = new ConcurrentHashMap<>();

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

    /** Parses single protobuf values from their JSON representation. */
    private static final class JsonScalarReader {
        private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?");
        private static final int MAX_DIGITS = 20;

        static InvalidJsonException invalid(FieldDescriptor field, String found) {
            String type = field.getType().name().toLowerCase(Locale.ROOT);
            return new InvalidJsonException(
                    "proto: invalid value for " + type + " field " + field.getName() + ": " + found);
        }

        static Object number(FieldDescriptor field, String text) {
            return switch (field.getType()) {
                case INT64, SINT64, SFIXED64 -> integer(field, text, 63, true);
                case UINT64, FIXED64 -> integer(field, text, 64, false);
                case INT32, SINT32, SFIXED32 -> (int) integer(field, text, 31, true);
                case UINT32, FIXED32 -> (int) integer(field, text, 32, false);
                case FLOAT -> Float.parseFloat(text);
                case DOUBLE -> Double.parseDouble(text);
                case BOOL, STRING, GROUP, MESSAGE, BYTES, ENUM ->
                    throw new IllegalArgumentException(field.getFullName());
            };
        }

        /** Parses an integer. Fractions and exponents are allowed if the value is a whole number. */
        private static long integer(FieldDescriptor field, String text, int bits, boolean signed) {
            if (!NUMBER.matcher(text).matches()) {
                throw invalid(field, text);
            }
            BigInteger value;
            try {
                BigDecimal exact = new BigDecimal(text);
                if (exact.precision() - (long) exact.scale() > MAX_DIGITS || exact.scale() > text.length()) {
                    throw invalid(field, text);
                }
                value = exact.toBigIntegerExact();
            } catch (ArithmeticException | NumberFormatException notWhole) {
                throw invalid(field, text);
            }
            if (value.bitLength() > bits || (!signed && value.signum() < 0)) {
                throw invalid(field, text);
            }
            return value.longValue();
        }

        static EnumValueDescriptor enumNumber(FieldDescriptor field, String text) {
            return field.getEnumType().findValueByNumberCreatingIfUnknown((int) integer(field, text, 31, true));
        }

        /** Decodes standard or URL-safe Base64, with or without padding. */
        static ByteString bytes(FieldDescriptor field, String text) {
            boolean urlSafe = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
            Base64.Decoder decoder = urlSafe ? Base64.getUrlDecoder() : Base64.getDecoder();
            try {
                return ByteString.copyFrom(decoder.decode(text));
            } catch (IllegalArgumentException noBase64) {
                throw invalid(field, '"' + text + '"');
            }
        }
    }
}
