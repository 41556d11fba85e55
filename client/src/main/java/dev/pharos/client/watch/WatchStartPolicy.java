package dev.pharos.client.watch;

import dev.pharos.wire.Internal;

/**
 * How long a watch tries to start.
 *
 * @hidden
 */
@Internal
public enum WatchStartPolicy {
    /** Fails after one call timeout. */
    ONE_CALL,
    /** Retries until it is closed or rejected. */
    ENDLESS
}
