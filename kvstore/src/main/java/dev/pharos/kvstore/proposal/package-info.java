/**
 * <b>What lives here.</b> The proposals of log entries and the wait for their results, the confirmation of linearizable
 * reads, and the choice of revisions for automatic compaction.
 *
 * <p><b>Where it stands.</b> Between {@code operations}, which sends checked requests, and the Raft library. The
 * results come from {@code apply}.
 *
 * <p><b>Thread.</b> Any. Futures complete on threads of the Raft library, so callbacks must be fast.
 *
 * <p><b>May use.</b> {@code auth}, {@code model}, {@code apply}'s results, {@code raft}, {@code wire}'s messages,
 * errors and backoff.
 */
@NullMarked
package dev.pharos.kvstore.proposal;

import org.jspecify.annotations.NullMarked;
