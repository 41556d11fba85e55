/**
 * Leases, which delete their keys when they expire. {@link Leases} grants and revokes leases. A {@link KeepAliveLease}
 * is renewed by the client, and reports how long it is guaranteed to remain valid. These classes are thread-safe, and
 * listeners run on callback threads.
 */
@NullMarked
package dev.pharos.client.lease;

import org.jspecify.annotations.NullMarked;
