package dev.pharos.server.api.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.Content;
import dev.pharos.kvstore.mvcc.RangeScan;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.wire.value.Bytes;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * One {@code RangeStream} call: sends a range in chunks, as fast as the client reads, all from the same revision. At
 * most one worker task sends at a time; the lock only protects the flags.
 */
final class RangeStreamCall {
    private static final int RANGE_RESPONSE_FIELD = 1;
    private static final int INITIAL_CHUNK_PAIRS = 10;
    private static final int MAX_CHUNK_PAIRS = 1 << 16;

    private final KvOperations kv;
    private final RangeQuery query;
    private final ServerCallStreamObserver<EncodedMessage> call;
    private final Executor worker;
    private final int chunkBytes;
    private @Nullable ReadView view;
    private @Nullable RangeScan scan;
    private int chunkPairs = INITIAL_CHUNK_PAIRS;

    @GuardedBy("this")
    private boolean started;

    @GuardedBy("this")
    private boolean sending;

    @GuardedBy("this")
    private boolean ended;

    RangeStreamCall(
            KvOperations kv,
            RangeQuery query,
            ServerCallStreamObserver<EncodedMessage> call,
            Executor worker,
            int chunkBytes) {
        this.kv = kv;
        this.query = query;
        this.call = call;
        this.worker = worker;
        this.chunkBytes = chunkBytes;
    }

    /** Wraps the response to a whole range as the only chunk of a stream. */
    static EncodedMessage asSingleChunk(EncodedMessage whole) {
        return new WrappedMessage(RANGE_RESPONSE_FIELD, whole);
    }

    void start() {
        synchronized (this) {
            started = true;
        }
        sendMore();
    }

    /** Sends chunks as long as the client has room. */
    void sendMore() {
        synchronized (this) {
            if (!started || sending || ended || !call.isReady()) {
                return;
            }
            sending = true;
        }
        try {
            worker.execute(this::sendWhileReady);
        } catch (RejectedExecutionException overloaded) {
            fail(overloaded);
        }
    }

    private void fail(RuntimeException failure) {
        synchronized (this) {
            ended = true;
        }
        call.onError(GrpcResponder.toStatusException(failure));
    }

    private void sendWhileReady() {
        try {
            boolean isLast = false;
            while (!isLast && call.isReady() && !call.isCancelled()) {
                isLast = sendChunk();
            }
            synchronized (this) {
                sending = false;
                ended = isLast || call.isCancelled();
            }
            // The client may have made room after the last check.
            sendMore();
        } catch (RuntimeException failure) {
            fail(failure);
        }
    }

    /** Sends the next chunk and returns whether it was the last one. */
    private boolean sendChunk() {
        Failpoint.BEFORE_RANGE_STREAM_CHUNK.hit();
        if (view == null) {
            view = kv.view();
        }
        if (query.content() == Content.COUNT_ONLY) {
            return sendLast(List.of(), false, view.range(query).count(), view);
        }
        if (scan == null) {
            scan = view.scan(query);
        }
        List<Bytes> chunk = scan.isEnded() ? List.of() : scan.next(chunkPairs, chunkBytes);
        adaptChunkSize(chunk);
        if (!scan.isEnded()) {
            call.onNext(new WrappedMessage(RANGE_RESPONSE_FIELD, RangeChunkMessage.withoutTrailer(chunk)));
            return false;
        }
        return sendLast(chunk, scan.hasMore(), scan.count(), view);
    }

    private boolean sendLast(List<Bytes> chunk, boolean more, long count, ReadView snapshot) {
        call.onNext(new WrappedMessage(
                RANGE_RESPONSE_FIELD,
                RangeChunkMessage.last(chunk, kv.member().header(snapshot.revision()), more, count)));
        call.onCompleted();
        return true;
    }

    private void adaptChunkSize(List<Bytes> chunk) {
        long bytes = chunk.stream().mapToLong(Bytes::length).sum();
        if (bytes < chunkBytes / 2 && chunkPairs < MAX_CHUNK_PAIRS) {
            chunkPairs *= 2;
        } else if (bytes > chunkBytes && chunkPairs > 1) {
            chunkPairs /= 2;
        }
    }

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
}
