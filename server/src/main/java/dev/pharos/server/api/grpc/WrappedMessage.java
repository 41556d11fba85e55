package dev.pharos.server.api.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/** A message with one field, which contains another message; the form of a streamed range's chunks. */
record WrappedMessage(int field, EncodedMessage inner) implements EncodedMessage {
    @Override
    public long revision() {
        return inner.revision();
    }

    @Override
    public long sizeBytes() {
        long size = inner.sizeBytes();
        return CodedOutputStream.computeTagSize(field) + CodedOutputStream.computeUInt64SizeNoTag(size) + size;
    }

    @Override
    public void writeTo(CodedOutputStream out) throws IOException {
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt64NoTag(inner.sizeBytes());
        inner.writeTo(out);
    }
}
