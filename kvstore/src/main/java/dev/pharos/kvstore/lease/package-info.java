/**
 * Leases: on every member the granted leases and their attached keys, and on the leader also the expiry of each lease.
 * {@link LeaseStore} explains the design and the threads.
 */
@NullMarked
package dev.pharos.kvstore.lease;

import org.jspecify.annotations.NullMarked;
