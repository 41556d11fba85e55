/**
 * Checks that all members hold the same data. All members apply the same log, so they must have the same hash at the
 * same revision; a member that hasn't is corrupt. {@link dev.pharos.server.corruption.InitialCorruptCheck} runs before
 * a member serves, {@link dev.pharos.server.corruption.PeriodicCorruptCheck} and {@link
 * dev.pharos.server.corruption.CompactHashCheck} run periodically on the leader and raise the CORRUPT alarm, which
 * makes the cluster reject writes.
 *
 * <p>{@code PeriodicHashComparison} and {@code CompactHashComparison} decide what the collected hashes mean, without
 * any I/O.
 *
 * <p>Threads: the checks block, so they need a thread of their own; one check runs at a time.
 */
@NullMarked
package dev.pharos.server.corruption;

import org.jspecify.annotations.NullMarked;
