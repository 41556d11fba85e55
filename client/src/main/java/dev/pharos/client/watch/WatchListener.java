package dev.pharos.client.watch;

import dev.pharos.client.model.CallFailedException;

/**
 * Receives the events of a watch, one call at a time, on a callback thread. It may block: later events are then
 * buffered, and beyond 1 MiB they stay on the servers. Other listeners are not affected. An exception is logged and
 * doesn't end the watch.
 */
@FunctionalInterface
public interface WatchListener {
    void onEvents(WatchBatch batch);

    /** All events up to this revision have been delivered. Called from time to time when there are no events. */
    default void onProgress(long revision) {}

    /**
     * The watch has been resumed on a new stream. No event is lost by that, unless the cluster was restored from a
     * backup in a way that the client can't notice: with its old ID, and with at least as many revisions by now.
     */
    default void onResumed() {}

    /**
     * The watch has ended, because the servers rejected it or the client was closed. Not called after
     * {@link Watcher#close}.
     */
    default void onEnd(CallFailedException reason) {}
}
