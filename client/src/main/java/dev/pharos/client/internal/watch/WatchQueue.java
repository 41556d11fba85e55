package dev.pharos.client.internal.watch;

import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A blocking queue of watch notifications, for tools that read them on one thread with {@link #take}. About
 * {@value #MAX_WAITING} responses are buffered; after that the server has to wait (backpressure). The other methods are
 * thread-safe.
 */
public final class WatchQueue implements AutoCloseable {
    private static final int MAX_WAITING = 16;

    private final ResumingWatchStream stream;

    /** Bounded by the number of requested responses, plus one end for each watch. */
    private final BlockingQueue<WatchNotification> notifications = new LinkedBlockingQueue<>();

    public WatchQueue(ClusterChannel channel) {
        this.stream = new ResumingWatchStream(channel, false);
    }

    /** Starts a watch at the request's start revision, or with the next change if that is 0. */
    public StreamWatch open(WatchCreateRequest request) {
        return stream.open(request, this::onNotification, Long.MAX_VALUE);
    }

    private void onNotification(WatchNotification notification) {
        if (!notification.isCreation()) {
            notifications.add(notification);
            if (notifications.size() >= MAX_WAITING) {
                stream.pause();
            }
        }
    }

    /** Requests a progress notification for each watch. Servers send it after all earlier events. */
    public void requestProgress() {
        stream.requestProgress();
    }

    /** Waits for the next notification of any watch. */
    public WatchNotification take() throws InterruptedException {
        return resumeIfEmpty(notifications.take());
    }

    /** Waits for the next notification, but no longer than the timeout. */
    public Optional<WatchNotification> take(long timeout, TimeUnit unit) throws InterruptedException {
        return Optional.ofNullable(notifications.poll(timeout, unit)).map(this::resumeIfEmpty);
    }

    /** The stream handles this on the event loop, and therefore after any pause that the taken notification caused. */
    private WatchNotification resumeIfEmpty(WatchNotification notification) {
        if (notifications.isEmpty()) {
            stream.resume();
        }
        return notification;
    }

    /** Closes the stream. Notifications that have already arrived can still be taken. */
    @Override
    public void close() {
        stream.close();
    }
}
