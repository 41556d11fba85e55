package dev.pharos.client.watch;

import dev.pharos.wire.Internal;
import java.util.OptionalLong;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalWatchers {
    private InternalWatchers() {}

    public static OptionalLong confirmedAt(Watcher watcher) {
        return watcher.confirmedAt();
    }

    public static void whenCreated(Watcher watcher, Runnable action) {
        watcher.whenCreated(action);
    }
}
