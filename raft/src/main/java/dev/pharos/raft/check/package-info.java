/**
 * Assertions that stay enabled in production: {@link Invariant} for conditions that must hold, {@link OwnerThread} for
 * objects that only one thread may use.
 *
 * <p>Threads: any; an {@code OwnerThread} belongs to the object that it guards.
 */
@NullMarked
package dev.pharos.raft.check;

import org.jspecify.annotations.NullMarked;
