package dev.pharos.client.internal.watch;

import dev.pharos.client.model.CallFailedException;

/**
 * Marks a listener that watches keys which untrusted clients write, and that recovers from lost events by reading the
 * state again. Its watch treats a revision of more than a few megabytes as lost, instead of holding it in memory.
 */
public interface ReloadingListener {
    /** The end of the message with which a watch reports that it has given up on a revision. */
    String TOO_LARGE = " is too large for one batch";

    /** Returns whether a watch has ended because of the size of a revision. */
    static boolean isRevisionTooLarge(Throwable reason) {
        return reason instanceof CallFailedException call && call.description().endsWith(TOO_LARGE);
    }
}
