/**
 * Values that many programs read and change: {@code DistributedAtomicValue} for any type, {@code DistributedAtomicLong}
 * for counters.
 *
 * <p>Threads: any thread may call. Listeners are called on callback threads, one call at a time.
 */
@NullMarked
package dev.pharos.recipes.atomic;

import org.jspecify.annotations.NullMarked;
