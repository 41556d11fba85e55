package dev.pharos.server.network.http.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import dev.pharos.runtime.text.JsonEscaping;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.util.Base64;
import java.util.List;

/** Writes protobuf messages as compact JSON: fields in the order of the schema, without default values. */
public final class ProtobufJsonWriter {

    /** Nested messages up to this size are decoded as a whole. */
    private static final int MAX_DECODED_BYTES = 64 * 1024;

    private ProtobufJsonWriter() {}

    public static void write(Message message, ByteBuf out) {
        out.writeByte('{');
        boolean first = true;
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field)) {
                if (!first) {
                    out.writeByte(',');
                }
                first = false;
                name(field, out);
                field(field, message.getField(field), out);
            }
        }
        out.writeByte('}');
    }

    /**
     * Writes an encoded message, of which only a small part is in the heap at a time. The fields keep their encoded
     * order, in which the elements of a repeated field must follow each other.
     */
    public static void write(CodedInputStream in, Message prototype, ByteBuf out) throws IOException {
        out.writeByte('{');
        FieldDescriptor previous = null;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field =
                    prototype.getDescriptorForType().findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null) {
                in.skipField(tag);
                continue;
            }
            if (field.equals(previous)) {
                out.writeByte(',');
            } else {
                ByteBufUtil.writeAscii(out, previous == null ? "" : previous.isRepeated() ? "]," : ",");
                name(field, out);
                ByteBufUtil.writeAscii(out, field.isRepeated() ? "[" : "");
            }
            previous = field;
            if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                nested(
                        in,
                        prototype.newBuilderForType().newBuilderForField(field).getDefaultInstanceForType(),
                        out);
            } else {
                scalars(in, tag, prototype, field, out);
            }
        }
        ByteBufUtil.writeAscii(out, previous != null && previous.isRepeated() ? "]}" : "}");
    }

    private static void nested(CodedInputStream in, Message prototype, ByteBuf out) throws IOException {
        int length = in.readRawVarint32();
        int outerLimit = in.pushLimit(length);
        if (length <= MAX_DECODED_BYTES) {
            write(prototype.getParserForType().parseFrom(in), out);
        } else {
            write(in, prototype, out);
        }
        in.popLimit(outerLimit);
    }

    /** Writes the next value, or several packed ones. Protobuf decodes a value only as a part of its message. */
    private static void scalars(CodedInputStream in, int tag, Message prototype, FieldDescriptor field, ByteBuf out)
            throws IOException {
        UnknownFieldSet.Builder encoded = UnknownFieldSet.newBuilder();
        encoded.mergeFieldFrom(tag, in);
        Object value = prototype
                .getParserForType()
                .parseFrom(encoded.build().toByteString())
                .getField(field);
        elements(field, field.isRepeated() ? (List<?>) value : List.of(value), out);
    }

    private static void name(FieldDescriptor field, ByteBuf out) {
        out.writeByte('"');
        ByteBufUtil.writeAscii(out, field.getName());
        out.writeByte('"').writeByte(':');
    }

    private static void field(FieldDescriptor field, Object value, ByteBuf out) {
        if (!field.isRepeated()) {
            single(field, value, out);
            return;
        }
        out.writeByte('[');
        elements(field, (List<?>) value, out);
        out.writeByte(']');
    }

    private static void elements(FieldDescriptor field, List<?> values, ByteBuf out) {
        boolean first = true;
        for (Object element : values) {
            if (!first) {
                out.writeByte(',');
            }
            first = false;
            single(field, element, out);
        }
    }

    private static void single(FieldDescriptor field, Object value, ByteBuf out) {
        switch (field.getType()) {
            case INT64, SINT64, SFIXED64 -> quoted(value.toString(), out);
            case UINT64, FIXED64 -> quoted(Long.toUnsignedString((Long) value), out);
            case UINT32, FIXED32 -> ByteBufUtil.writeAscii(out, Integer.toUnsignedString((Integer) value));
            case INT32, SINT32, SFIXED32, BOOL, FLOAT, DOUBLE -> ByteBufUtil.writeAscii(out, value.toString());
            case STRING -> string((String) value, out);
            case BYTES -> bytes((ByteString) value, out);
            case ENUM -> enumValue((EnumValueDescriptor) value, out);
            case MESSAGE, GROUP -> write((Message) value, out);
        }
    }

    private static void quoted(String digits, ByteBuf out) {
        out.writeByte('"');
        ByteBufUtil.writeAscii(out, digits);
        out.writeByte('"');
    }

    private static void bytes(ByteString value, ByteBuf out) {
        out.writeByte('"')
                .writeBytes(Base64.getEncoder().encode(value.asReadOnlyByteBuffer()))
                .writeByte('"');
    }

    private static void enumValue(EnumValueDescriptor value, ByteBuf out) {
        if (value.getIndex() < 0) {
            ByteBufUtil.writeAscii(out, Integer.toString(value.getNumber()));
        } else {
            quoted(value.getName(), out);
        }
    }

    /** Writes a JSON string with its quotes. */
    public static void string(String text, ByteBuf out) {
        ByteBufUtil.writeUtf8(out, JsonEscaping.MINIMAL.quote(text));
    }
}
