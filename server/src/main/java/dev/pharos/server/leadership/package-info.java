/**
 * What a member does because it leads, or because there is no leader: lease expiry, auto-compaction, corruption checks,
 * the election of a single voter, and the leadership transfer before a stop.
 *
 * <p>Threads: Raft's threads report events; the work runs on the member's timer.
 */
@NullMarked
package dev.pharos.server.leadership;

import org.jspecify.annotations.NullMarked;
