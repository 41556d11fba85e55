package dev.pharos.recipes.election;

import dev.pharos.wire.Internal;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalElections {
    private InternalElections() {}

    public static boolean isExclusive(Leadership leadership) {
        return leadership.isExclusive();
    }
}
