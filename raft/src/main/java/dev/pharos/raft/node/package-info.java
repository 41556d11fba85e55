/**
 * A running member: {@link RaftNode} and the four actors behind it.
 *
 * <pre>
 *  callers, peers ---> [mailbox] ---> RaftLoop ---> Transport (messages that needn't wait for the disk)
 *                          ^            |   |
 *             persisted    |            v   v
 *             applied      +---- LogWriter  Applier ---> StateMachine ---> futures
 *                                  |
 *                                  +---> Transport (messages that had to wait for the disk)
 *
 *  RaftLoop ---> LogReader ---> [mailbox] (entries for a lagging member)
 * </pre>
 *
 * <p>An actor processes the work in its mailbox and returns. Any thread may run it: in a running member, one of the
 * four threads of an {@link ActorPool}, and in a simulation a scheduler.
 *
 * <p>Threads: {@code raft-worker-N}. The loop owns the core, the writer the log and the applier the state machine; the
 * reader reads earlier entries from disk. Snapshots are saved and loaded on an executor.
 */
@NullMarked
package dev.pharos.raft.node;

import org.jspecify.annotations.NullMarked;
