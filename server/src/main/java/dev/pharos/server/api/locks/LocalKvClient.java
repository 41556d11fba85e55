package dev.pharos.server.api.locks;

import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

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

    /** Runs the caller's work that must not hold up the thread of the watches, in turns with that of other tenants. */
    Executor worker();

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
