/**
 * The calculations with majorities: which value a majority has reached, whether an election is won, and which
 * membership results from a change. These are pure functions of small values.
 *
 * <p>Threads: any; the only mutable object is the vote tally, which its candidate owns.
 */
@NullMarked
package dev.pharos.raft.quorum;

import org.jspecify.annotations.NullMarked;
