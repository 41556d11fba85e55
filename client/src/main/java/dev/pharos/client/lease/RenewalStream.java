package dev.pharos.client.lease;

import dev.pharos.client.internal.channel.RequestStream;
import dev.pharos.client.internal.channel.StreamListener;
import dev.pharos.client.lease.RenewalScheduler.SerialScheduler;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import java.util.Optional;
import java.util.function.Function;

/**
 * One gRPC stream for renewals. It forwards responses to its listener on the event loop, and nothing after it was
 * closed.
 */
final class RenewalStream implements StreamListener<LeaseKeepAliveResponse> {
    private final SerialScheduler scheduler;
    private final RenewalListener listener;
    private final RequestStream<LeaseKeepAliveRequest> stream;
    private boolean isReady;
    private boolean isEnded;
    private long lastResponseAt;

    /** Opens a stream to a serving member. */
    interface StreamFactory
            extends Function<StreamListener<LeaseKeepAliveResponse>, RequestStream<LeaseKeepAliveRequest>> {}

    /** Receives the events of the stream, on the event loop. */
    interface RenewalListener {
        /** Requests are now sent at once. */
        void onReady();

        void onResponse(LeaseKeepAliveResponse answer);

        void onClosed(Optional<CallFailedException> failure);
    }

    RenewalStream(SerialScheduler scheduler, StreamFactory streamFactory, RenewalListener listener) {
        this.scheduler = scheduler;
        this.listener = listener;
        this.stream = streamFactory.apply(this);
    }

    boolean isReady() {
        return isReady;
    }

    void send(LeaseKeepAliveRequest request) {
        stream.send(request);
        stream.request(1);
    }

    /** Goes to another server if this one has sent nothing for the timeout after a request. */
    void failOverIfSilent(long sentAt, long timeout) {
        if (scheduler.now() - Math.max(sentAt, lastResponseAt) >= timeout) {
            isEnded = true;
            stream.failOver();
            listener.onClosed(Optional.empty());
        }
    }

    void close() {
        isEnded = true;
        stream.close();
    }

    @Override
    public void onStart() {
        runOnScheduler(() -> {
            isReady = true;
            listener.onReady();
        });
    }

    @Override
    public void onMessage(LeaseKeepAliveResponse message) {
        runOnScheduler(() -> {
            lastResponseAt = scheduler.now();
            listener.onResponse(message);
        });
    }

    @Override
    public void onEnd(Optional<CallFailedException> failure) {
        runOnScheduler(() -> {
            isEnded = true;
            listener.onClosed(failure);
        });
    }

    private void runOnScheduler(Runnable task) {
        scheduler.execute(() -> {
            if (!isEnded) {
                task.run();
            }
        });
    }
}
