package dev.pharos.testkit.architecture.planted.knot.left;

import dev.pharos.testkit.architecture.planted.knot.right.Right;

/** One half of a package cycle. */
public record Left(Right other) {}
