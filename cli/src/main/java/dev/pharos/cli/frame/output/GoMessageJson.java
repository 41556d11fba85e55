package dev.pharos.cli.frame.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import dev.pharos.runtime.text.EtcdNumberFormat;
import java.util.List;

/**
 * Writes protobuf messages as Go's {@code encoding/json} writes the structs of etcd: with the field names of the
 * schema, enums as numbers and bytes in base64. Zero values are omitted. A {@code oneof} is an object with its
 * capitalised name.
 */
public final class GoMessageJson {
    /** The notation for the ids of members and clusters. */
    public enum Ids {
        NUMBERS,
        HEX
    }

    private final JsonText json;
    private final Ids ids;

    public GoMessageJson(JsonText json, Ids ids) {
        this.json = json;
        this.ids = ids;
    }

    public static String of(Message message, Ids ids) {
        JsonText json = new JsonText();
        new GoMessageJson(json, ids).write(message);
        return json.toString();
    }

    public void write(Message message) {
        json.open('{');
        writeMembers(message);
        json.close('}');
    }

    /** Writes the fields of a message into an object that is already open. */
    public void writeMembers(Message message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            OneofDescriptor choice = field.getRealContainingOneof();
            if (choice == null) {
                writeMember(message, field);
            } else if (choice.getField(0) == field) {
                writeOneof(message, choice);
            }
        }
    }

    private void writeOneof(Message message, OneofDescriptor choice) {
        String name = choice.getName();
        json.name(Character.toUpperCase(name.charAt(0)) + name.substring(1));
        FieldDescriptor chosen = message.getOneofFieldDescriptor(choice);
        if (chosen == null) {
            json.nullValue();
            return;
        }
        json.open('{').name(chosen.getName());
        writeValue(chosen, message.getField(chosen));
        json.close('}');
    }

    private void writeMember(Message message, FieldDescriptor field) {
        if (field.isRepeated()) {
            List<?> values = (List<?>) message.getField(field);
            if (!values.isEmpty()) {
                json.name(field.getName()).open('[');
                values.forEach(value -> writeValue(field, value));
                json.close(']');
            }
        } else if (message.hasField(field)) {
            json.name(field.getName());
            writeValue(field, message.getField(field));
        }
    }

    private void writeValue(FieldDescriptor field, Object value) {
        switch (field.getJavaType()) {
            case INT -> json.number(unsignedInt(field, (Integer) value));
            case LONG -> writeLong(field, (Long) value);
            case BOOLEAN -> json.bool((Boolean) value);
            case STRING -> json.ofUnicode((String) value);
            case BYTE_STRING -> json.base64(((ByteString) value).toByteArray());
            case ENUM -> json.number(((EnumValueDescriptor) value).getNumber());
            case MESSAGE -> write((Message) value);
            case FLOAT, DOUBLE -> throw new IllegalStateException("no message has fractions: " + field.getFullName());
        }
    }

    private static long unsignedInt(FieldDescriptor field, int value) {
        return field.getType() == FieldDescriptor.Type.UINT32 ? Integer.toUnsignedLong(value) : value;
    }

    private void writeLong(FieldDescriptor field, long value) {
        if (field.getType() != FieldDescriptor.Type.UINT64) {
            json.number(value);
        } else if (ids == Ids.HEX && isId(field.getName())) {
            json.string(EtcdNumberFormat.hex(value));
        } else {
            json.unsigned(value);
        }
    }

    private static boolean isId(String name) {
        return name.equals("ID") || name.equals("cluster_id") || name.equals("member_id");
    }
}
