/**
 * The value types for keys: {@link Bytes} is an immutable byte string in the order of the store, and {@link KeyRange} a
 * range of keys as in requests, watches and permissions.
 *
 * <p>Servers and clients convert requests to these types at their edge and use them everywhere inside.
 */
@NullMarked
package dev.pharos.wire.value;

import org.jspecify.annotations.NullMarked;
