package dev.pharos.recipes.session;

/**
 * State of a {@link PersistentKey}.
 *
 * <pre>
 *   PENDING --written--&gt; PRESENT --lease lost, or key deleted--&gt; PENDING
 *      |                    |
 *      +--other client wrote the key---&gt; OWNED_BY_OTHER --key deleted--&gt; PENDING
 * </pre>
 */
public enum PersistentKeyState {
    /** The key is missing or has an older value, and is being written. */
    PENDING,
    /** The key exists with the newest value, bound to the session's lease. */
    PRESENT,
    /** Another client has written the key. This instance writes the key again as soon as it is free. */
    OWNED_BY_OTHER,
    /** The key was closed. */
    CLOSED
}
