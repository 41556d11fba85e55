package dev.pharos.client.kv;

import com.google.protobuf.ByteString;
import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.rpc.KvRpc;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of any size page by page, sorted by key. All pages show the state at the same revision. Only one page
 * is in memory: about 1 MiB, and at most 4 MiB or one key.
 *
 * <pre>
 *   first page --more keys--&gt; RangeStream --not supported, or broken--&gt; one unary call for each page
 * </pre>
 *
 * Not thread-safe, except for {@link #close}.
 */
public final class Scan implements AutoCloseable {
    /**
     * A part of the range.
     *
     * @param isLast whether no more pages follow; the last one may be empty
     */
    record Page(RangeResponse response, boolean isLast) {}

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final KvRpc rpc;
    private final ResultDecoder decoder;
    private final Duration timeout;
    private final CallbackDispatcher dispatcher;
    private final PagedRangeReader pageReader;

    /** The range that has not been read yet, at a fixed revision after the first page. */
    private RangeRequest remaining;

    private boolean isStarted;
    private boolean usesStream = true;
    private boolean isFinished;

    private volatile @Nullable StreamedRangeReader streamReader;
    private volatile CompletableFuture<?> pendingPage = CompletableFuture.completedFuture(null);
    private volatile boolean isClosed;

    Scan(KvRpc rpc, RangeRequest range, ResultDecoder decoder, Duration timeout, CallbackDispatcher dispatcher) {
        this.rpc = rpc;
        this.remaining = range;
        this.decoder = decoder;
        this.timeout = timeout;
        this.dispatcher = dispatcher;
        this.pageReader = new PagedRangeReader(rpc, timeout);
    }

    /**
     * Returns the next page with at least one key, or an empty list at the end. After a failure you can call it again,
     * except after {@link EtcdError#COMPACTED}. Cancelling the future closes the scan.
     *
     * @throws IllegalStateException if the previous page is still being read, or if the scan is closed
     */
    public CompletableFuture<List<KeyValue>> next() {
        return dispatcher.dispatch(fetch());
    }

    /** Returns the revision of all pages. Known after the first page. */
    public long revision() {
        return remaining.getRevision();
    }

    // The ignored future is the last stage of its chain.
    @SuppressWarnings("FutureReturnValueIgnored")
    CompletableFuture<List<KeyValue>> fetch() {
        if (isClosed || !pendingPage.isDone()) {
            throw new IllegalStateException(isClosed ? "the scan is closed" : "the previous page is still being read");
        }
        if (isFinished) {
            return CompletableFuture.completedFuture(List.of());
        }
        // The first page tells the revision. A stream doesn't report it until its end.
        CompletableFuture<List<KeyValue>> page =
                (isStarted && usesStream ? fetchFromStream() : pageReader.next(remaining)).thenApply(this::toKeyValues);
        pendingPage = page;
        page.whenComplete((pairs, failure) -> {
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
            return isClosed ? CompletableFuture.failedFuture(failure) : pageReader.next(remaining);
        });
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
            reader.close();
        }
    }

    /** Cancels a page that is being read. Only needed if the scan isn't read to its end. Idempotent. */
    @Override
    public void close() {
        isClosed = true;
        closeStream();
        pageReader.close();
    }
}
