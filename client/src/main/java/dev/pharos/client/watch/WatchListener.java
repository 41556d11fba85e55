package dev.pharos.client.watch;

import dev.pharos.client.model.CallFailedException;

/**
 * Receives the events of a watch. The listener is called on a callback thread, one call at a time.
 *
 * <p>A listener may block without affecting other listeners. The client then buffers up to 1 MiB of events, and further
 * events remain on the servers. If the listener throws an exception, the exception is logged and the watch continues.
 */
@FunctionalInterface
public interface WatchListener {
    void onEvents(WatchBatch batch);

    /** Called from time to time while there are no events. All events up to the given revision have been delivered. */
    default void onProgress(long revision) {}

    /**
     * Called when the watch has resumed on a new stream. No events are lost, unless the cluster was restored from a
     * backup in a way that the client cannot detect. A restore is undetectable if the cluster kept its ID and has
     * already reached at least its previous revision.
     */
    default void onResumed() {}

    /**
     * Called when the watch has ended because the client was closed, or as {@link WatchOptions#failOnCompaction} or
     * {@link WatchOptions#failOnRejection} requests. This method is not called after {@link Watcher#close}.
     */
    default void onEnd(CallFailedException reason) {}
}
