package dev.pharos.testkit.architecture.planted.stray.low;

/** A class in the lowest package. */
public record Bottom() {}
