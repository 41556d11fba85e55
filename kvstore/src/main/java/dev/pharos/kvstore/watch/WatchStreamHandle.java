package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions;
import dev.pharos.wire.error.EtcdError;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe handle to one client's watch stream. All calls are queued for the hub and executed in order.
 *
 * <p>Requests return false, without effect, if too many requests of this stream are pending; the caller should then end
 * the stream. This can't happen if the caller reads the next request only after {@link WatchSink#requestDone}.
 */
public final class WatchStreamHandle implements AutoCloseable {
    private final WatchHub hub;
    private final int maxPending;
    private final AtomicInteger pending = new AtomicInteger();
    private final AtomicBoolean readyPosted = new AtomicBoolean();
    private final AtomicBoolean closePosted = new AtomicBoolean();

    /** Set by the hub's thread before anything else happens to this stream. */
    private @Nullable WatchStreamState stream;

    WatchStreamHandle(WatchHub hub, int maxPending) {
        this.hub = hub;
        this.maxPending = maxPending;
    }

    void open(WatchEngine engine, WatchSink sink, WatchStreamOptions options, long nowNanos) {
        stream = engine.open(new CountingSink(sink), options, nowNanos);
    }

    public boolean create(WatchSpec spec) {
        return request(engine -> engine.create(requireOpen(), spec));
    }

    /** Rejects a watch, after all earlier requests are processed. */
    public boolean reject(String reason) {
        return request(engine -> engine.reject(requireOpen(), reason));
    }

    public boolean cancel(long watchId) {
        return request(engine -> engine.cancel(requireOpen(), watchId));
    }

    public boolean requestProgress() {
        return request(engine -> engine.requestProgress(requireOpen()));
    }

    /** Sends a progress notification that the client hasn't requested, if all watchers of the stream are synced. */
    public void notifyProgress() {
        hub.post(engine -> engine.notifyProgress(requireOpen()));
    }

    /** Call this when the sink is ready again. */
    public void onReady() {
        if (readyPosted.compareAndSet(false, true)) {
            hub.post(engine -> {
                readyPosted.set(false);
                engine.ready(requireOpen());
            });
        }
    }

    /**
     * Closes the stream, for example after the client has disconnected. The sink may still receive responses that are
     * already in progress.
     */
    @Override
    public void close() {
        if (closePosted.compareAndSet(false, true)) {
            hub.streamClosed();
            hub.post(engine -> engine.close(requireOpen()));
        }
    }

    private boolean request(Consumer<WatchEngine> request) {
        if (pending.incrementAndGet() > maxPending) {
            pending.decrementAndGet();
            return false;
        }
        hub.post(request);
        return true;
    }

    private WatchStreamState requireOpen() {
        WatchStreamState opened = stream;
        if (opened == null) {
            throw new IllegalStateException("the watch stream has not been opened");
        }
        return opened;
    }

    /** Counts the pending requests of the stream. */
    private final class CountingSink implements WatchSink {
        private final WatchSink sink;

        CountingSink(WatchSink sink) {
            this.sink = sink;
        }

        @Override
        public boolean isReady() {
            return sink.isReady();
        }

        @Override
        public void send(WatchMessage message) {
            sink.send(message);
        }

        @Override
        public void requestDone() {
            pending.decrementAndGet();
            sink.requestDone();
        }

        @Override
        public void onEnd(EtcdError why) {
            if (closePosted.compareAndSet(false, true)) {
                hub.streamClosed();
            }
            sink.onEnd(why);
        }
    }
}
