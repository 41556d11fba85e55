package dev.pharos.testkit.architecture.planted.stray.middle;

import dev.pharos.testkit.architecture.planted.stray.low.Bottom;

/** Uses the package below it, as the map allows. */
public record Middle(Bottom bottom) {}
