/**
 * {@link dev.pharos.client.lease.Leases} and its asynchronous variant; {@link dev.pharos.client.lease.KeepAliveLease},
 * which knows how long it is certainly valid; and the stream over which all leases are renewed.
 *
 * <pre>
 *   Leases --keepAlive--&gt; KeepAliveLease          (how long it is valid)
 *                             ^
 *                             | check
 *                      RenewalScheduler --enqueue--&gt; RenewalQueue --send--&gt; RenewalStream
 *                           (when)                     (order)              (one stream)
 * </pre>
 *
 * <p>Threads: thread-safe. Renewals are scheduled and sent on the event loop; nothing runs before the first lease.
 * Listeners are called on callback threads.
 */
@NullMarked
package dev.pharos.client.lease;

import org.jspecify.annotations.NullMarked;
