package dev.pharos.server.api.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** Encodes a protobuf message in parts, so that a large one isn't in memory twice until it is sent. Written once. */
final class ChunkedProtobufMessage implements EncodedMessage.Chunked {
    static final int CHUNK_BYTES = 64 * 1024;

    private final int sizeBytes;

    /** The remaining fields of the messages that are being written, the innermost message first. */
    private final Deque<Iterator<PendingField>> openMessages = new ArrayDeque<>();

    /** One element of a repeated message field, or the whole value of another field. */
    private record PendingField(Message parent, FieldDescriptor descriptor, Object value) {
        static Iterator<PendingField> of(Message parent) {
            return parent.getAllFields().entrySet().stream()
                    .flatMap(field -> elements(field.getKey(), field.getValue())
                            .map(element -> new PendingField(parent, field.getKey(), element)))
                    .iterator();
        }

        private static Stream<?> elements(FieldDescriptor descriptor, Object value) {
            return descriptor.isRepeated() && descriptor.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    ? ((List<?>) value).stream()
                    : Stream.of(value);
        }
    }

    ChunkedProtobufMessage(Message message) {
        this.sizeBytes = message.getSerializedSize();
        openMessages.push(PendingField.of(message));
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public boolean writeChunk(CodedOutputStream out) throws IOException {
        int startBytes = out.getTotalBytesWritten();
        while (!openMessages.isEmpty() && out.getTotalBytesWritten() - startBytes < CHUNK_BYTES) {
            if (openMessages.element().hasNext()) {
                write(openMessages.element().next(), out);
            } else {
                openMessages.pop();
            }
        }
        return !openMessages.isEmpty();
    }

    private void write(PendingField field, CodedOutputStream out) throws IOException {
        int number = field.descriptor().getNumber();
        if (!(field.value() instanceof Message inner)) {
            Message singleField = field.parent()
                    .newBuilderForType()
                    .setField(field.descriptor(), field.value())
                    .buildPartial();
            singleField.writeTo(out);
        } else if (inner.getSerializedSize() <= CHUNK_BYTES) {
            out.writeMessage(number, inner);
        } else {
            out.writeTag(number, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(inner.getSerializedSize());
            openMessages.push(PendingField.of(inner));
        }
    }
}
