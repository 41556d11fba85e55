/**
 * The proposals of log entries and the wait for their results, the confirmation of linearizable reads, and the choice
 * of revisions for automatic compaction.
 *
 * <p>Threads: any. Futures complete on threads of the Raft library, so callbacks must be fast.
 */
@NullMarked
package dev.pharos.kvstore.proposal;

import org.jspecify.annotations.NullMarked;
