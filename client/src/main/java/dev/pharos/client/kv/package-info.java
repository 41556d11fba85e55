/**
 * Access to keys: blocking ({@link dev.pharos.client.kv.Kv}) and asynchronous ({@link dev.pharos.client.kv.AsyncKv}), with the requests {@link dev.pharos.client.kv.Get}, {@link dev.pharos.client.kv.Put},
 * {@link dev.pharos.client.kv.Delete} and {@link dev.pharos.client.kv.Txn} and their results.
 */
@NullMarked
package dev.pharos.client.kv;

import org.jspecify.annotations.NullMarked;
