package dev.pharos.client.watch;

import dev.pharos.client.internal.watch.StreamWatch;
import dev.pharos.client.internal.watch.WatchNotification;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A watch on the servers that buffers notifications until its {@link WatchSession} has delivered them. If the buffer is
 * full, it cancels the watch; the session opens a new one after it has delivered the buffer.
 */
final class BufferedWatch implements Consumer<WatchNotification> {
    private static final long MAX_BYTES = 1L << 20;

    private final WatchSession session;
    private final AtomicLong waitingBytes = new AtomicLong();

    /** No more notifications are accepted. Owned by the event loop. */
    private boolean isFull;

    /** The history that the delivered revisions belong to. */
    private volatile ClusterEpoch epoch;

    private volatile @Nullable StreamWatch watch;
    private volatile boolean isClosed;

    /** @param epoch the epoch of the events delivered so far, to continue with them */
    BufferedWatch(WatchSession session, ClusterEpoch epoch) {
        this.session = session;
        this.epoch = epoch;
    }

    void open(WatchCreateRequest request) {
        StreamWatch streamWatch =
                session.stream().open(request, this, session.options().maxRevisionBytes());
        watch = streamWatch;
        if (isClosed) {
            streamWatch.cancel();
        }
    }

    /** Cancels the watch and drops everything that has not been delivered yet. */
    void close() {
        isClosed = true;
        StreamWatch streamWatch = watch;
        if (streamWatch != null) {
            streamWatch.cancel();
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    ClusterEpoch epoch() {
        return epoch;
    }

    @Override
    public void accept(WatchNotification notification) {
        if (isFull || isClosed) {
            return;
        }
        if (notification.isCreation()) {
            onCreated(notification);
            return;
        }
        // This stream requests no progress, so the member has sent it as a confirmation.
        if (notification.isProgressOfAll()) {
            long arrival = System.nanoTime();
            execute(() -> session.onConfirmed(notification, arrival));
            return;
        }
        long size = notification
                .response()
                .map(response -> (long) response.getSerializedSize())
                .orElse(0L);
        isFull = waitingBytes.addAndGet(size) > MAX_BYTES && !notification.isEnd();
        execute(() -> {
            waitingBytes.addAndGet(-size);
            session.onNotification(notification);
        });
        if (isFull) {
            notification.watch().cancel();
            execute(session::openWatch);
        }
    }

    /** After a reconnect, checks that the server has the same history and is at least as far as the previous one. */
    private void onCreated(WatchNotification notification) {
        ResponseHeader header = notification.response().orElseThrow().getHeader();
        ClusterEpoch current = ClusterEpoch.of(header);
        if (!current.continues(epoch)) {
            execute(session::checkClusterEpoch);
            return;
        }
        boolean isBehind = header.getRevision() + 1 < notification.watch().nextRevision();
        int generation = session.stream().generation();
        execute(() -> session.onCreated(generation, isBehind));
        epoch = current;
    }

    private void execute(Runnable step) {
        session.execute(() -> {
            if (!isClosed) {
                step.run();
            }
        });
    }
}
