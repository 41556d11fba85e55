package dev.pharos.client.rpc;

import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.client.internal.channel.RequestStream;
import dev.pharos.client.internal.channel.StreamListener;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.model.EndpointFailures;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A blocking reader of a server stream, for use by a single thread. The reader buffers at most {@value #PREFETCH}
 * messages. When the buffer is full, the server has to wait (backpressure).
 */
public final class ResponseStream<A> implements AutoCloseable {
    private static final int PREFETCH = 4;

    /** Bounded: holds at most {@value #PREFETCH} messages, because no more are requested, and the end. */
    private final BlockingQueue<Signal<A>> signals = new LinkedBlockingQueue<>();

    private final RequestStream<?> stream;

    <Q> ResponseStream(ClusterChannel channel, MethodDescriptor<Q, A> method, Q request, LeaderRequirement leader) {
        RequestStream<Q> opened = channel.open(method, new SignalListener(), leader);
        opened.send(request);
        opened.halfClose();
        opened.request(PREFETCH);
        this.stream = opened;
    }

    /**
     * Waits for the next message. Returns an empty result at the end of the stream.
     *
     * @param timeout how long to wait, including the time to find a serving member
     * @throws CallFailedException if the stream failed, or if no message arrived in time
     */
    public Optional<A> next(Duration timeout) throws InterruptedException {
        Signal<A> signal = signals.poll(TimeUnit.MILLISECONDS.convert(timeout), TimeUnit.MILLISECONDS);
        if (signal == null) {
            throw CallFailedException.timeout(Outcome.NOT_APPLIED, timeout, EndpointFailures.NONE);
        }
        if (signal.message().isPresent()) {
            stream.request(1);
            return signal.message();
        }
        signals.add(signal);
        if (signal.failure().isPresent()) {
            throw signal.failure().get().rethrown();
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        stream.close();
    }

    /** A message, or the end of the stream with an optional failure. */
    private record Signal<A>(Optional<A> message, Optional<CallFailedException> failure) {}

    private final class SignalListener implements StreamListener<A> {
        @Override
        public void onMessage(A message) {
            signals.add(new Signal<>(Optional.of(message), Optional.empty()));
        }

        @Override
        public void onEnd(Optional<CallFailedException> failure) {
            signals.add(new Signal<>(Optional.empty(), failure));
        }
    }
}
