package dev.pharos.client.internal.watch;

import dev.pharos.client.model.KeyValue;

/**
 * A listener of a watch that keeps only some of the keys, and whose memory must not depend on the other keys. It
 * receives the complete state pair by pair, followed by a snapshot without events. Its watch does not remember key
 * names, so after a compaction it delivers the complete state again instead of a difference.
 */
public interface SelectiveListener {
    /** The watch starts to read the complete state. It delivers no events until it has delivered that state. */
    void onLoadStarted();

    /** Receives a pair of the state. Called in the order of the keys, as the pages arrive. */
    void onLoaded(KeyValue pair);
}
