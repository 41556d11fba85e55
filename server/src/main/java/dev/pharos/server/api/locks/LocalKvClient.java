package dev.pharos.server.api.locks;

import dev.pharos.kvstore.operations.LockWaiters;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.pharospb.ReleaseRequest;
import dev.pharos.wire.proto.pharospb.ReleaseResponse;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Client for this member's own operations, on behalf of one caller: requests are validated, authorized and answered as
 * if the caller had sent them. Thread-safe; nothing blocks. A stage fails with the error that the caller would receive.
 *
 * <p>Operations may run after the caller's call has ended, for example to delete its key.
 */
public interface LocalKvClient {
    CompletionStage<TxnResponse> txn(TxnRequest request);

    CompletionStage<RangeResponse> range(RangeRequest request);

    CompletionStage<DeleteRangeResponse> deleteRange(DeleteRangeRequest request);

    CompletionStage<LeaseGrantResponse> grantLease(long ttlSeconds);

    /**
     * Waits until a key is the oldest of its queue, and fails if the key is deleted. Cancel the future to stop waiting.
     *
     * @return the header of the read that showed the key as the oldest
     */
    CompletableFuture<ResponseHeader> awaitTurn(LockWaiters.Contender contender, LockWaiters.Service service);

    /** Deletes the keys of a lock's holder, and lets the next holder begin before that is committed. */
    CompletionStage<ReleaseResponse> release(ReleaseRequest request);

    /** Watches a range from a revision on. The watcher may be called before this returns. */
    OpenWatch watch(KeyRange range, long startRevision, Watcher watcher);

    /** Receives the events of a watch. Called on any thread, one call at a time; must not block. */
    interface Watcher {
        /** Events in order; all events of one revision come in one call. */
        void onEvents(List<Event> events);

        /**
         * The last call.
         *
         * @param compactRevision the compact revision if the start revision was compacted, else 0
         * @param reason the reason that a client would receive; may be empty
         */
        void onCanceled(long compactRevision, String reason);
    }

    /** An open watch. Events may still arrive while it is being closed. */
    interface OpenWatch extends AutoCloseable {
        @Override
        void close();
    }
}
