package dev.pharos.recipes.atomic;

/**
 * A value and its version.
 *
 * @param revision the revision of the store at which the value was written. It increases with every write
 */
public record VersionedValue<T>(T value, long revision) {}
