package dev.pharos.kvstore.watch;

import dev.pharos.wire.error.EtcdError;

/**
 * Receives the responses of one watch stream: the client's connection. Called only on the hub's thread; must not block
 * or throw. It may call its {@code WatchStreamHandle}, whose methods only add tasks.
 */
public interface WatchSink {
    /**
     * Returns whether a response can be sent without buffering. After this was false, call
     * {@code WatchStreamHandle.onReady} when it is true again; until then the hub sends and buffers nothing for this
     * stream.
     */
    boolean isReady();

    void send(WatchMessage message);

    /**
     * A request of the stream has been processed, and its response was sent if it has one. If the next request is only
     * read after this call, the limit of pending requests is never exceeded.
     */
    default void requestDone() {}

    /** The server ends the stream. No further calls follow. */
    void onEnd(EtcdError why);
}
