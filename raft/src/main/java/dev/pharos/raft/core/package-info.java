/**
 * The Raft protocol as a pure state machine. Inputs go into {@link RaftCore}. Its only output is a {@link Ready}, which
 * says what to write, what to send before and after the write, what to apply, and which reads may be answered.
 *
 * <pre>
 *                  election timeout            a majority would vote
 *    +----------+ -----------------> +---------------+ --------> +-----------+
 *    | Follower |                    | pre-candidate |           | candidate | --+
 *    +----------+ <----------------- +---------------+           +-----------+   | a majority voted
 *      ^     ^      rejected, leader found                         |     ^       v
 *      |     |                                                     |     |   +--------+
 *      |     +-----------------------------------------------------+     |   | Leader |
 *      |        rejected, leader found, newer term             asked to  |   +--------+
 *      |                                                       campaign -+       |
 *      +-------------------------------------------------------------------------+
 *            newer term, no response from a majority, or removed from the group
 * </pre>
 *
 * <p>Threads: the raft loop. This package uses no threads, clocks, sockets, files or loggers. Time is passed in as
 * ticks and randomness as a constructor argument, so that a run can be repeated from its seed.
 */
@NullMarked
package dev.pharos.raft.core;

import org.jspecify.annotations.NullMarked;
