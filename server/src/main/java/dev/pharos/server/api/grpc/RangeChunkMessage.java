package dev.pharos.server.api.grpc;

import com.google.protobuf.CodedOutputStream;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One chunk of a streamed range. Only the last chunk contains the header, whether there are more pairs, and the count.
 */
record RangeChunkMessage(List<Bytes> pairs, @Nullable ResponseHeader header, boolean more, long count)
        implements EncodedMessage {

    static RangeChunkMessage withoutTrailer(List<Bytes> pairs) {
        return new RangeChunkMessage(pairs, null, false, 0);
    }

    static RangeChunkMessage last(List<Bytes> pairs, ResponseHeader header, boolean more, long count) {
        return new RangeChunkMessage(pairs, header, more, count);
    }

    @Override
    public long revision() {
        return header == null ? 0 : header.getRevision();
    }

    @Override
    public long sizeBytes() {
        long size = header == null ? 0 : RangeResponseMessage.sizeWithoutPairs(header, more, count);
        for (Bytes pair : pairs) {
            size += EncodedKeyValue.sizeInResponse(pair.length());
        }
        return size;
    }

    @Override
    public void writeTo(CodedOutputStream out) throws IOException {
        if (header != null) {
            out.writeMessage(RangeResponseMessage.HEADER, header);
        }
        for (Bytes pair : pairs) {
            out.writeBytes(RangeResponseMessage.PAIRS, pair.toByteString());
        }
        RangeResponseMessage.writeTrailer(out, more, count);
    }
}
