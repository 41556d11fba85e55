/**
 * Access to keys: blocking ({@link Kv}) and asynchronous ({@link AsyncKv}), with the requests {@link Get}, {@link Put},
 * {@link Delete} and {@link Txn} and their results.
 */
@NullMarked
package dev.pharos.client.kv;

import org.jspecify.annotations.NullMarked;
