package dev.pharos.server.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.SplittableRandom;

/** Makes small random changes to valid input: to its bytes, or to the fields of a protobuf message. */
record InputMutator(SplittableRandom random) {
    private static final List<String> TEXTS =
            List.of("", "\0", "secret", "secre", "secreu", "app/", "app/k", "app0", "root", "p", "\377", "\"\n%s");
    private static final List<Long> NUMBERS =
            List.of(0L, 1L, 2L, 3L, -1L, 600L, (long) Integer.MAX_VALUE, Long.MAX_VALUE, Long.MIN_VALUE);

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Mutates one of four inputs, so that the others reach the code behind the parser. */
    byte[] mutateSometimes(byte[] input) {
        return random.nextInt(4) == 0 ? mutate(input) : input;
    }

    byte[] mutate(byte[] input) {
        StringBuilder bytes = new StringBuilder(new String(input, ISO_8859_1));
        for (int i = random.nextInt(3); i >= 0; i--) {
            int from = random.nextInt(bytes.length() + 1);
            int to = Math.min(bytes.length(), from + 1 + random.nextInt(8));
            switch (random.nextInt(10)) {
                case 0 -> bytes.setLength(from);
                case 1 -> bytes.delete(from, to);
                case 2 -> bytes.insert(from, bytes.substring(from, to).repeat(random.nextInt(200)));
                case 3 -> bytes.insert(from, any(TEXTS));
                case 4 ->
                    bytes.replace(from, to, any(List.of("\0", "\377", "9")).repeat(to - from));
                default -> bytes.replace(from, from + 1, Character.toString(random.nextInt(256)));
            }
        }
        return bytes.toString().getBytes(ISO_8859_1);
    }

    /** Sets up to three fields to boundary values, also in nested messages down to this depth. */
    Message mutateFields(Message message, int depth) {
        Message.Builder builder = message.toBuilder();
        List<FieldDescriptor> fields = message.getDescriptorForType().getFields();
        for (int i = depth == 0 || fields.isEmpty() ? 0 : random.nextInt(4); i > 0; i--) {
            FieldDescriptor field = any(fields);
            if (field.isRepeated()) {
                builder.addRepeatedField(field, value(builder, field, depth));
            } else {
                builder.setField(field, value(builder, field, depth));
            }
        }
        return builder.build();
    }

    private Object value(Message.Builder parent, FieldDescriptor field, int depth) {
        return switch (field.getJavaType()) {
            case INT -> any(NUMBERS).intValue();
            case LONG -> any(NUMBERS);
            case FLOAT -> Float.NaN;
            case DOUBLE -> Double.NaN;
            case BOOLEAN -> random.nextBoolean();
            case STRING -> any(TEXTS);
            case BYTE_STRING -> ByteString.copyFrom(any(TEXTS), ISO_8859_1);
            case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(-1, 6));
            case MESSAGE ->
                mutateFields(
                        field.isRepeated()
                                ? parent.newBuilderForField(field).build()
                                : (Message) parent.getField(field),
                        depth - 1);
        };
    }
}
