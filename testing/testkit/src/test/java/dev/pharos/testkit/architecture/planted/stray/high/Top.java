package dev.pharos.testkit.architecture.planted.stray.high;

import dev.pharos.testkit.architecture.planted.stray.low.Bottom;
import dev.pharos.testkit.architecture.planted.stray.middle.Middle;

/** Uses the lowest package directly, although the map doesn't allow it, and only through an array. */
public record Top(Middle middle) {
    Bottom[] bottoms() {
        return new Bottom[0];
    }
}
