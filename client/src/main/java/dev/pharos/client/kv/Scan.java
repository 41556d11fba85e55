package dev.pharos.client.kv;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.protobuf.ByteString;
import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.internal.channel.RequestStream;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.client.internal.channel.StreamListener;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.rpc.KvRpc;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeStreamResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of any size page by page, sorted by key. All pages are read at the same revision, and only one page is
 * in memory at a time. A page holds about 1 MiB, and exceeds 4 MiB only if it consists of a single key.
 *
 * <pre>
 *   first page --more keys--&gt; RangeStream --not supported, or broken--&gt; one unary call for each page
 * </pre>
 *
 * <p>This class is not thread-safe, except for {@link #close}.
 */
public final class Scan implements AutoCloseable {
    /**
     * A part of the range.
     *
     * @param isLast whether no more pages follow; the last one may be empty
     */
    record Page(RangeResponse response, boolean isLast) {}

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /** Most ranges are smaller and need only one call. */
    private static final int FIRST_KEYS = 100;

    private static final int MAX_KEYS = 1000;
    private static final int PAGE_BYTES = 1 << 20;

    /** Writers control the size of the keys, so a larger page is dropped and requested again with fewer keys. */
    private static final int MAX_PAGE_BYTES = 4 << 20;

    private final KvRpc rpc;
    private final ResultDecoder decoder;
    private final Duration timeout;
    private final CallbackDispatcher dispatcher;

    /** The range that has not been read yet, at a fixed revision after the first page. */
    private RangeRequest remaining;

    private long pageSize = FIRST_KEYS;
    private boolean isStarted;
    private boolean usesStream = true;
    private boolean isFinished;

    private volatile @Nullable StreamedRangeReader streamReader;
    private volatile CompletableFuture<?> pendingPage = CompletableFuture.completedFuture(null);
    private volatile CompletableFuture<?> pendingCall = CompletableFuture.completedFuture(null);
    private volatile boolean isClosed;

    Scan(KvRpc rpc, RangeRequest range, ResultDecoder decoder, Duration timeout, CallbackDispatcher dispatcher) {
        this.rpc = rpc;
        this.remaining = range;
        this.decoder = decoder;
        this.timeout = timeout;
        this.dispatcher = dispatcher;
    }

    /**
     * Reads the next page. A page contains at least one key, and an empty list marks the end of the scan.
     *
     * <p>After a failure, you can call this method again, unless the error was {@link EtcdError#COMPACTED}. Cancelling
     * the future closes the scan.
     *
     * @throws IllegalStateException if the previous page is still being read, or if the scan is closed
     */
    public CompletableFuture<List<KeyValue>> next() {
        return dispatcher.dispatch(fetch());
    }

    /** Returns the revision at which all pages are read. The revision is known once the first page has been read. */
    public long revision() {
        return remaining.getRevision();
    }

    CompletableFuture<List<KeyValue>> fetch() {
        if (isClosed || !pendingPage.isDone()) {
            throw new IllegalStateException(isClosed ? "the scan is closed" : "the previous page is still being read");
        }
        if (isFinished) {
            return CompletableFuture.completedFuture(List.of());
        }
        // The first page determines the revision. A stream doesn't report it until its end.
        CompletableFuture<List<KeyValue>> page =
                (isStarted && usesStream ? fetchFromStream() : fetchWithUnaryCall()).thenApply(this::toKeyValues);
        pendingPage = page;
        whenDone(page, (pairs, failure) -> {
            if (isClosed || page.isCancelled()) {
                close();
            }
        });
        return page;
    }

    /** If the stream fails, the next page is read with a unary call, which fails too if there is a real problem. */
    private CompletableFuture<Page> fetchFromStream() {
        StreamedRangeReader reader = streamReader;
        if (reader == null) {
            reader = new StreamedRangeReader(rpc, remaining);
            streamReader = reader;
        }
        return reader.next().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).exceptionallyCompose(failure -> {
            usesStream = false;
            closeStream();
            return isClosed ? CompletableFuture.failedFuture(failure) : fetchWithUnaryCall();
        });
    }

    /** The size of the last page determines how many keys the next one requests. */
    private CompletableFuture<Page> fetchWithUnaryCall() {
        long max = remaining.getLimit() == 0 ? pageSize : Math.min(pageSize, remaining.getLimit());
        CompletableFuture<RangeResponse> call = rpc.range(
                remaining.toBuilder().setLimit(max).build(), timeout, max > 1 ? MAX_PAGE_BYTES : Integer.MAX_VALUE);
        pendingCall = call;
        return call.thenApply(this::toPage).exceptionallyCompose(thrown -> {
            Throwable failure = CompletionCause.of(thrown);
            if (max > 1 && RpcRequest.isResponseTooLarge(failure)) {
                pageSize = Math.max(1, max / 16);
                return fetchWithUnaryCall();
            }
            return CompletableFuture.failedFuture(withCompactionHint(failure, remaining.getRevision()));
        });
    }

    private Page toPage(RangeResponse response) {
        long fittingKeys = pageSize * PAGE_BYTES / Math.max(1, response.getSerializedSize());
        pageSize = Math.max(1, Math.min(MAX_KEYS, fittingKeys));
        return new Page(response, !response.getMore());
    }

    /** Servers report that a revision was compacted, but neither which one nor what to do. */
    private static Throwable withCompactionHint(Throwable failure, long revision) {
        if (!(failure instanceof CallFailedException callFailure) || !callFailure.is(EtcdError.COMPACTED)) {
            return failure;
        }
        String reason = "the scan reads revision " + revision + ", which was compacted; start a new scan";
        return CallFailedException.of(
                callFailure.status().withCause(new IllegalStateException(reason)), Outcome.NOT_APPLIED);
    }

    private List<KeyValue> toKeyValues(Page page) {
        RangeResponse response = page.response();
        int pairs = response.getKvsCount();
        long limit = remaining.getLimit();
        RangeRequest.Builder next = remaining.toBuilder().setLimit(limit == 0 ? 0 : limit - pairs);
        if (remaining.getRevision() == 0) {
            next.setRevision(response.getHeader().getRevision());
        }
        if (pairs > 0) {
            next.setKey(response.getKvs(pairs - 1).getKey().concat(ZERO));
        }
        remaining = next.build();
        isStarted = true;
        isFinished = page.isLast() || pairs == 0 || pairs == limit;
        if (isFinished) {
            closeStream();
        }
        return decoder.get(response).keyValues();
    }

    private void closeStream() {
        StreamedRangeReader reader = streamReader;
        if (reader != null) {
            reader.stream.close();
        }
    }

    /**
     * Closes the scan and cancels any read in progress. A scan that was read to its end need not be closed. This method
     * is idempotent.
     */
    @Override
    public void close() {
        isClosed = true;
        closeStream();
        pendingCall.cancel(false);
    }

    /**
     * Reads a range from the server's RangeStream. A message is requested only when the reader wants the next page, so
     * a slow reader slows down the server (backpressure). Used by the same thread as its {@link Scan}.
     */
    private static final class StreamedRangeReader implements StreamListener<RangeStreamResponse> {
        private final RequestStream<RangeRequest> stream;
        private final CompletableFuture<Page> endOfStream = new CompletableFuture<>();
        private volatile CompletableFuture<Page> requestedPage = endOfStream;

        StreamedRangeReader(KvRpc rpc, RangeRequest request) {
            this.stream = rpc.rangeStream(request, this);
        }

        /** Call this only after the previous page has arrived. */
        CompletableFuture<Page> next() {
            CompletableFuture<Page> page = new CompletableFuture<>();
            requestedPage = page;
            stream.request(1);
            return page.applyToEither(endOfStream, Function.identity());
        }

        @Override
        public void onMessage(RangeStreamResponse message) {
            requestedPage.complete(new Page(message.getRangeResponse(), false));
        }

        @Override
        public void onEnd(Optional<CallFailedException> failure) {
            failure.ifPresentOrElse(
                    endOfStream::completeExceptionally,
                    () -> endOfStream.complete(new Page(RangeResponse.getDefaultInstance(), true)));
        }
    }
}
