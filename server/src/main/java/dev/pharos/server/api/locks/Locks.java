package dev.pharos.server.api.locks;

import com.google.protobuf.ByteString;
import dev.pharos.server.api.locks.AcquisitionAttempt.ExistingValue;
import dev.pharos.server.api.locks.AcquisitionAttempt.QueueEntry;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import dev.pharos.wire.proto.v3lockpb.LockResponse;
import dev.pharos.wire.proto.v3lockpb.UnlockRequest;
import dev.pharos.wire.proto.v3lockpb.UnlockResponse;
import java.util.concurrent.CompletionStage;

/** Locks that are held by leases, on behalf of one caller. Thread-safe. */
final class Locks {
    private final LocalKvClient client;

    Locks(LocalKvClient client) {
        this.client = client;
    }

    /** Completes when the lock is acquired; at once if the lease already holds it. */
    CancellableResult<LockResponse> lock(LockRequest request) {
        QueueEntry entry = new QueueEntry(
                new LockQueueKeys(request.getName()), request.getLease(), ByteString.EMPTY, ExistingValue.KEEP);
        return AcquisitionAttempt.start(client, entry)
                .map(acquired -> LockResponse.newBuilder()
                        .setHeader(acquired.acquireHeader())
                        .setKey(acquired.key().key())
                        .build());
    }

    /** Releases a lock. Succeeds even if the key doesn't exist. */
    CompletionStage<UnlockResponse> unlock(UnlockRequest request) {
        return client.deleteRange(
                        DeleteRangeRequest.newBuilder().setKey(request.getKey()).build())
                .thenApply(response -> UnlockResponse.newBuilder()
                        .setHeader(response.getHeader())
                        .build());
    }
}
