package dev.pharos.server.api.grpc;

import com.google.protobuf.CodedOutputStream;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.Content;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.MvccStore.FrozenView;
import dev.pharos.kvstore.mvcc.RangeReader.RangeSize;
import dev.pharos.kvstore.mvcc.RangeScan;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.kvstore.operations.KvOperations.Freshness;
import dev.pharos.kvstore.operations.OperationListener.Read;
import dev.pharos.kvstore.operations.ReadCost;
import dev.pharos.kvstore.operations.ResponseMemoryBudget;
import dev.pharos.kvstore.operations.ResponseMemoryBudget.MemoryReservation;
import dev.pharos.kvstore.validation.RangeQueryMapper;
import dev.pharos.kvstore.validation.RequestValidator;
import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.value.Bytes;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Handles {@code Range} and {@code RangeStream}. Small ranges are read on the calling thread. Larger ones are read on a
 * worker thread, and while they are being sent, unless they must be sorted.
 */
public final class RangeCallHandler {
    /** Reading and writing a range of this size takes about a millisecond, which is acceptable on an event loop. */
    private static final int MAX_INLINE_PAIRS = 2000;

    private static final long MAX_INLINE_BYTES = 1 << 20;

    private final KvOperations kv;
    private final FairExecutor workers;
    private final int chunkBytes;

    /**
     * Creates the handler.
     *
     * @param chunkBytes the approximate size of the chunks of a streamed range
     */
    public RangeCallHandler(KvOperations kv, FairExecutor workers, int chunkBytes) {
        this.kv = kv;
        this.workers = workers;
        this.chunkBytes = chunkBytes;
    }

    void range(RangeRequest request, StreamObserver<EncodedMessage> call) {
        GrpcResponder.send(call, () -> respondWhole(request, call));
    }

    private CompletionStage<EncodedMessage> respondWhole(RangeRequest request, StreamObserver<EncodedMessage> call) {
        MemoryReservation reservation = GrpcResponder.trackMemory(kv.responseMemory(), call);
        RequestValidator.validateRange(request);
        return kv.measure(Read.RANGE, () -> {
            CompletableFuture<Void> readIndex =
                    kv.awaitFreshness(Freshness.of(request.getSerializable()), reservation.tenant());
            return readIndex.isDone() && !readIndex.isCompletedExceptionally()
                    ? read(request, reservation)
                    : readIndex.thenCompose(ready -> read(request, reservation));
        });
    }

    private CompletionStage<EncodedMessage> read(RangeRequest request, MemoryReservation reservation) {
        RangeQuery query = RangeQueryMapper.of(request);
        ReadView view = kv.view();
        ResponseHeader header = kv.member().header(view.revision());
        Optional<EncodedMessage> built = Optional.empty();
        if (ReadCost.isLookup(query, view)) {
            built = Optional.of(new RangeResponseMessage(header, view.range(query)));
        } else if (query.isInKeyOrder() && ReadCost.isNewest(query, view)) {
            built = readInline(query, view, header);
        }
        if (built.isPresent() && tryHold(built.get().sizeBytes(), reservation)) {
            return CompletableFuture.completedFuture(built.get());
        }
        return CompletableFuture.supplyAsync(
                () -> readOnWorker(query, view, header, reservation), workers.of(reservation.tenant()));
    }

    /**
     * A response that is built stays in the heap until the client reads it. Without memory, the range is read again.
     */
    private static boolean tryHold(long bytes, MemoryReservation reservation) {
        if (bytes <= ResponseMemoryBudget.UNCOUNTED_BYTES) {
            return true;
        }
        boolean hasRoom = reservation.tryAcquire(bytes);
        if (hasRoom) {
            reservation.responseBuilt();
        }
        return hasRoom;
    }

    /** Returns the response if the range is small. The size of a range is only known after reading it. */
    private static Optional<EncodedMessage> readInline(RangeQuery query, ReadView view, ResponseHeader header) {
        if (ReadCost.maxPairs(query, view) > MAX_INLINE_PAIRS) {
            return Optional.empty();
        }
        RangeScan scan = view.scan(query);
        List<Bytes> pairs = scan.isEnded() ? List.of() : scan.next(MAX_INLINE_PAIRS, MAX_INLINE_BYTES);
        return scan.isEnded()
                ? Optional.of(RangeChunkMessage.last(pairs, header, scan.hasMore(), scan.count()))
                : Optional.empty();
    }

    private EncodedMessage readOnWorker(
            RangeQuery query, ReadView view, ResponseHeader header, MemoryReservation reservation) {
        if (query.content() == Content.COUNT_ONLY) {
            return new RangeResponseMessage(header, view.range(query));
        }
        if (query.isInKeyOrder()) {
            return readWhileSending(query);
        }
        // A sorted range is in memory as a whole before it is sent.
        reservation.acquire(ReadCost.bytes(query, view));
        try {
            return new RangeResponseMessage(header, view.range(query));
        } finally {
            reservation.responseBuilt();
        }
    }

    private EncodedMessage readWhileSending(RangeQuery query) {
        FrozenView frozen = kv.freeze();
        try {
            ReadView view = frozen.view();
            LargeRangeResponseMessage response = new LargeRangeResponseMessage(
                    kv.member().header(view.revision()), view.size(query), view.scan(query), frozen::close);
            if (response.sizeBytes() > Integer.MAX_VALUE) {
                throw ReadCost.tooLarge(response.sizeBytes(), Integer.MAX_VALUE);
            }
            return response;
        } catch (RuntimeException failure) {
            frozen.close();
            throw failure;
        }
    }

    void stream(RangeRequest request, StreamObserver<EncodedMessage> call) {
        ServerCallStreamObserver<EncodedMessage> streaming = (ServerCallStreamObserver<EncodedMessage>) call;
        GrpcResponder.ignoreCancellation(call);
        try {
            RequestValidator.validateRangeStream(request);
        } catch (RequestRejectedException rejectedException) {
            call.onError(GrpcResponder.toStatusException(rejectedException));
            return;
        }
        RangeQuery query = RangeQueryMapper.of(request);
        if (!query.isInKeyOrder()) {
            // Sorting needs the whole range in memory, so sending it in chunks saves nothing.
            GrpcResponder.send(
                    call,
                    () -> GrpcResponder.charged(respondWhole(request, call)).thenApply(RangeStreamCall::asSingleChunk));
            return;
        }
        Tenant tenant = ChargedCall.currentAccount().tenant();
        RangeStreamCall streamCall = new RangeStreamCall(kv, query, streaming, workers.of(tenant), chunkBytes);
        streaming.setOnReadyHandler(streamCall::sendMore);
        CompletionStage<Void> readIndex = kv.awaitFreshness(Freshness.of(request.getSerializable()), tenant);
        GrpcResponder.charged(readIndex).whenComplete((ready, failure) -> {
            if (failure == null) {
                streamCall.start();
            } else {
                call.onError(GrpcResponder.toStatusException(failure));
            }
        });
    }

    /**
     * A {@code RangeResponse} that reads its pairs while it is being sent, so that they are never in memory all at
     * once. Its size is announced before the content; if the content turns out longer or shorter, the response fails.
     * Written once.
     */
    static final class LargeRangeResponseMessage implements EncodedMessage.Chunked {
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
        public long heapBytes() {
            return 0;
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
                String difference = "expected " + size.pairBytes() + " bytes, but read "
                        + (remainingBytes < 0 ? "more" : remainingBytes + " bytes fewer");
                LOG.log(System.Logger.Level.ERROR, "the size of a range does not match the key index: {0}", difference);
                throw new IOException(difference);
            }
        }
    }
}
