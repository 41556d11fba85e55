package dev.pharos.client.lease;

import dev.pharos.client.internal.channel.RequestStream;
import dev.pharos.client.internal.channel.StreamListener;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** A fake server that responds to renewals when the test tells it to. It has one stream at a time. */
final class ScriptedRenewalServer implements RenewalQueue.StreamFactory {
    /** The leases whose renewal has not been answered yet. */
    final Deque<Long> unanswered = new ArrayDeque<>();

    /** The status descriptions with which previous streams ended. */
    final List<String> ends = new ArrayList<>();

    int streams;
    boolean reachable = true;
    private StreamListener<LeaseKeepAliveResponse> client;

    @Override
    public RequestStream<LeaseKeepAliveRequest> apply(StreamListener<LeaseKeepAliveResponse> listener) {
        streams++;
        client = listener;
        if (reachable) {
            listener.onStart();
        }
        return new ScriptedStream();
    }

    /** Answers the oldest renewal. */
    long answer(long ttlSeconds) {
        long lease = unanswered.remove();
        answer(lease, ttlSeconds);
        return lease;
    }

    void answer(long lease, long ttlSeconds) {
        client.onMessage(LeaseKeepAliveResponse.newBuilder()
                .setID(lease)
                .setTTL(ttlSeconds)
                .build());
    }

    void end(Status status) {
        ends.add(String.valueOf(status.getDescription()));
        unanswered.clear();
        client.onEnd(Optional.of(CallFailedException.of(status, Outcome.UNKNOWN)));
    }

    private final class ScriptedStream implements RequestStream<LeaseKeepAliveRequest> {
        @Override
        public void send(LeaseKeepAliveRequest request) {
            unanswered.add(request.getID());
        }

        @Override
        public void halfClose() {}

        @Override
        public void request(int messages) {}

        @Override
        public void close() {
            end(Status.CANCELLED);
        }

        @Override
        public void failOver() {
            end(Status.CANCELLED.withDescription("avoided"));
        }
    }
}
