/**
 * {@link Leases} grants and revokes leases. A {@link KeepAliveLease} is renewed by the client, and knows how long it is
 * certainly valid. Thread-safe; listeners run on callback threads.
 */
@NullMarked
package dev.pharos.client.lease;

import org.jspecify.annotations.NullMarked;
