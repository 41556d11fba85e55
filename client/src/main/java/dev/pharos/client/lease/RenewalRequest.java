package dev.pharos.client.lease;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;

/** One renewal of one lease, from the request to the response. Owner: the event loop. */
final class RenewalRequest {
    /** The urgency of a renewal that a caller waits for. */
    static final long NOW = 0;

    /** The most urgent first, then the oldest. */
    static final Comparator<RenewalRequest> BY_URGENCY = Comparator.comparingLong(
                    (RenewalRequest renewal) -> renewal.neededBy)
            .thenComparingLong(renewal -> renewal.sequence);

    private final long lease;
    private final long neededBy;
    private final long sequence;
    private final CompletableFuture<RenewalResult> answer;
    private long sentAt;

    RenewalRequest(long lease, long neededBy, long sequence, CompletableFuture<RenewalResult> answer) {
        this.lease = lease;
        this.neededBy = neededBy;
        this.sequence = sequence;
        this.answer = answer;
    }

    long lease() {
        return lease;
    }

    boolean isImmediate() {
        return neededBy == NOW;
    }

    long sentAt() {
        return sentAt;
    }

    /** Whether there is a result, or it is no longer needed. */
    boolean isDone() {
        return answer.isDone();
    }

    void cancel() {
        answer.cancel(false);
    }

    LeaseKeepAliveRequest send(long now) {
        sentAt = now;
        return LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    }

    void complete(LeaseKeepAliveResponse message) {
        answer.complete(new RenewalResult(sentAt, message));
    }

    void fail(CallFailedException failure) {
        answer.completeExceptionally(failure);
    }

    /**
     * A server's response to a renewal.
     *
     * @param sentAt when the renewal was sent, by the clock of the {@code SerialScheduler}
     */
    record RenewalResult(long sentAt, LeaseKeepAliveResponse message) {
        /** False if the lease doesn't exist. */
        boolean isAlive() {
            return message.getTTL() > 0;
        }

        LeaseValidity validity() {
            return LeaseValidity.ofSeconds(sentAt, message.getTTL());
        }
    }
}
