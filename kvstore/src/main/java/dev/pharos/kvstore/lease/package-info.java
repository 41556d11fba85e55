/**
 * Leases: on every member the granted leases and their attached keys, and on the leader also the expiry of each lease.
 *
 * <pre>
 *   grant ---> in the wheel ---fires---> expired ---taken---> revoke proposed ---applied---> gone
 *               |        ^                  ^                        |
 *               +-renew--+                  +--------rejected--------+
 * </pre>
 *
 * <p>A renewal needs no log entry: it only stores the new expiry, and the timer wheel finds it when the old one fires.
 * A new leader restarts every lease, so none expires too early.
 *
 * <p>The apply thread updates {@link LeaseStore} with each log entry, {@code operations} reads and renews leases, and
 * {@link LeaseReaper} proposes entries through {@link LeaseProposals}.
 *
 * <p>Threads: {@code LeaseStore} is thread-safe: one lock, held briefly and never during callbacks. {@code
 * LeaseRenewals} is thread-safe. The reaper has its own thread.
 */
@NullMarked
package dev.pharos.kvstore.lease;

import org.jspecify.annotations.NullMarked;
