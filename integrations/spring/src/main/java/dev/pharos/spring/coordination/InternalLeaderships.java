package dev.pharos.spring.coordination;

import dev.pharos.wire.Internal;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalLeaderships {
    private InternalLeaderships() {}

    public static void beginStop(Leaderships leaderships) {
        leaderships.beginStop();
    }
}
