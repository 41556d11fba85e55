package dev.pharos.server.api.grpc;

import com.google.protobuf.CodedOutputStream;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.RangeScan;
import dev.pharos.kvstore.mvcc.RangeSize;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;

/**
 * A {@code RangeResponse} that reads its pairs while it is being sent, so that they are never in memory all at once.
 * Its size is announced before the content; if the content turns out longer or shorter, the response fails. Written
 * once.
 */
final class LargeRangeResponseMessage implements EncodedMessage.Chunked {
    private static final System.Logger LOG = System.getLogger(LargeRangeResponseMessage.class.getName());
    private static final int CHUNK_PAIRS = 1000;
    private static final long CHUNK_BYTES = 256 * 1024;

    private final ResponseHeader header;
    private final RangeSize size;
    private final RangeScan scan;
    private final Runnable onClose;
    private long remainingBytes;
    private boolean started;

    /**
     * Creates the response from a scan that has not started.
     *
     * @param size the size of the scan's result
     * @param onClose releases what the scan reads; may be called more than once
     */
    LargeRangeResponseMessage(ResponseHeader header, RangeSize size, RangeScan scan, Runnable onClose) {
        this.header = header;
        this.size = size;
        this.scan = scan;
        this.onClose = onClose;
        this.remainingBytes = size.pairBytes();
    }

    @Override
    public long revision() {
        return header.getRevision();
    }

    @Override
    public long sizeBytes() {
        return size.pairBytes() + RangeResponseMessage.sizeWithoutPairs(header, size.more(), size.count());
    }

    @Override
    public boolean writeChunk(CodedOutputStream out) throws IOException {
        if (!started) {
            started = true;
            out.writeMessage(RangeResponseMessage.HEADER, header);
        }
        try {
            writePairs(out);
        } catch (RequestRejectedException compacted) {
            throw new IOException(compacted);
        }
        if (!scan.isEnded()) {
            return true;
        }
        require(remainingBytes == 0);
        RangeResponseMessage.writeTrailer(out, size.more(), size.count());
        return false;
    }

    private void writePairs(CodedOutputStream out) throws IOException {
        if (!scan.isEnded()) {
            for (Bytes pair : scan.next(CHUNK_PAIRS, CHUNK_BYTES)) {
                remainingBytes -= EncodedKeyValue.sizeInResponse(pair.length());
                require(remainingBytes >= 0);
                out.writeBytes(RangeResponseMessage.PAIRS, pair.toByteString());
            }
        }
    }

    @Override
    public void close() {
        onClose.run();
    }

    /**
     * The size is only wrong after a bug or with a damaged store. The client gets an error; other calls are not
     * affected.
     */
    private void require(boolean condition) throws IOException {
        if (!condition) {
            String difference = size.pairBytes() + " bytes were announced, but "
                    + (remainingBytes < 0 ? "there are more" : remainingBytes + " of them are missing");
            LOG.log(System.Logger.Level.ERROR, "the size of a range differs from the index: {0}", difference);
            throw new IOException(difference);
        }
    }
}
