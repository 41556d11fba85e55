/**
 * Access to keys: blocking ({@code Kv}) and asynchronous ({@code AsyncKv}), with the requests {@code Get}, {@code Put},
 * {@code Delete} and {@code Txn} and their results. {@code KvRpc} offers the same with protobuf messages, for tools
 * that show or forward the servers' responses.
 */
@NullMarked
package dev.pharos.client.kv;

import org.jspecify.annotations.NullMarked;
