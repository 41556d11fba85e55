package dev.pharos.server.api.grpc;

import com.google.protobuf.CodedOutputStream;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.RangeQuery.RangeResult;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.util.List;

/** A {@code RangeResponse} whose pairs are in memory, each already encoded since it was written to the store. */
final class RangeResponseMessage implements EncodedMessage.Chunked {
    static final int HEADER = 1;
    static final int PAIRS = 2;
    static final int MORE = 3;
    static final int COUNT = 4;

    private final ResponseHeader header;
    private final RangeResult result;
    private final long sizeBytes;

    /** Number of pairs written so far. */
    private int written;

    RangeResponseMessage(ResponseHeader header, RangeResult result) {
        this.header = header;
        this.result = result;
        long size = sizeWithoutPairs(header, result.more(), result.count());
        for (EncodedKeyValue pair : result.kvs()) {
            size += EncodedKeyValue.sizeInResponse(pair.encoded().length());
        }
        this.sizeBytes = size;
    }

    /** The size of everything except the pairs. */
    static long sizeWithoutPairs(ResponseHeader header, boolean more, long count) {
        return (long) CodedOutputStream.computeMessageSize(HEADER, header)
                + (more ? CodedOutputStream.computeBoolSize(MORE, true) : 0)
                + (count == 0 ? 0 : CodedOutputStream.computeInt64Size(COUNT, count));
    }

    @Override
    public long revision() {
        return header.getRevision();
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    @Override
    public boolean writeChunk(CodedOutputStream out) throws IOException {
        if (written == 0) {
            out.writeMessage(HEADER, header);
        }
        List<EncodedKeyValue> pairs = result.kvs();
        for (int bytes = 0; written < pairs.size() && bytes < ChunkedProtobufMessage.CHUNK_BYTES; written++) {
            Bytes encoded = pairs.get(written).encoded();
            out.writeBytes(PAIRS, encoded.toByteString());
            bytes += encoded.length();
        }
        if (written < pairs.size()) {
            return true;
        }
        written = 0;
        writeTrailer(out, result.more(), result.count());
        return false;
    }

    static void writeTrailer(CodedOutputStream out, boolean more, long count) throws IOException {
        if (more) {
            out.writeBool(MORE, true);
        }
        if (count != 0) {
            out.writeInt64(COUNT, count);
        }
    }
}
