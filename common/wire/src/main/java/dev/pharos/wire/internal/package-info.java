/**
 * Code that clients and members share: {@link Rpc}, the table of all methods; headers and retries;
 * the lookup of SRV records; and the notations of Go programs.
 */
@NullMarked
package dev.pharos.wire.internal;

import org.jspecify.annotations.NullMarked;
