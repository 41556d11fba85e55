package dev.pharos.client.kv;

import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.rpc.KvRpc;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range with unary calls. The size of the last page determines how many keys the next one requests. Owner: that
 * of its {@link Scan}.
 */
final class PagedRangeReader implements AutoCloseable {
    /** Most ranges are smaller and need only one call. */
    private static final int FIRST_KEYS = 100;

    private static final int MAX_KEYS = 1000;
    private static final int PAGE_BYTES = 1 << 20;

    /** Whoever writes the keys chooses their size, so a larger page is dropped and requested again with fewer keys. */
    private static final int MAX_PAGE_BYTES = 4 << 20;

    private final KvRpc rpc;
    private final Duration timeout;
    private long pageSize = FIRST_KEYS;
    private volatile @Nullable CompletableFuture<?> pendingCall;

    PagedRangeReader(KvRpc rpc, Duration timeout) {
        this.rpc = rpc;
        this.timeout = timeout;
    }

    /** Reads the first page of the remaining range. */
    CompletableFuture<Scan.Page> next(RangeRequest remaining) {
        long max = remaining.getLimit() == 0 ? pageSize : Math.min(pageSize, remaining.getLimit());
        CompletableFuture<RangeResponse> call = rpc.range(
                remaining.toBuilder().setLimit(max).build(), timeout, max > 1 ? MAX_PAGE_BYTES : Integer.MAX_VALUE);
        pendingCall = call;
        return call.thenApply(this::toPage).exceptionallyCompose(thrown -> {
            Throwable failure = CompletionCause.of(thrown);
            if (max > 1 && RpcRequest.isResponseTooLarge(failure)) {
                pageSize = Math.max(1, max / 16);
                return next(remaining);
            }
            return CompletableFuture.failedFuture(withCompactionHint(failure, remaining.getRevision()));
        });
    }

    private Scan.Page toPage(RangeResponse response) {
        long fittingKeys = pageSize * PAGE_BYTES / Math.max(1, response.getSerializedSize());
        pageSize = Math.max(1, Math.min(MAX_KEYS, fittingKeys));
        return new Scan.Page(response, !response.getMore());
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

    /** Cancels a call in progress. */
    @Override
    public void close() {
        CompletableFuture<?> call = pendingCall;
        if (call != null) {
            call.cancel(false);
        }
    }
}
