/**
 * Provides values that many processes read and update atomically: {@code DistributedAtomicValue} for any type, and
 * {@code DistributedAtomicLong} for counters.
 *
 * <p>The classes are thread-safe. Listeners are called on callback threads, one call at a time.
 */
@NullMarked
package dev.pharos.recipes.atomic;

import org.jspecify.annotations.NullMarked;
