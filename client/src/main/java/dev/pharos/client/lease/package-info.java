/**
 * {@link dev.pharos.client.lease.Leases} grants and revokes leases. A {@link dev.pharos.client.lease.KeepAliveLease} is
 * renewed by the client, and knows how long it is certainly valid. Thread-safe; listeners run on callback threads.
 */
@NullMarked
package dev.pharos.client.lease;

import org.jspecify.annotations.NullMarked;
