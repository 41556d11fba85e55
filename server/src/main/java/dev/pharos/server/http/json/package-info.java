/**
 * <b>What lives here.</b> The JSON format of protobuf messages as etcd's gateway reads and writes it: field names as in
 * the schema, 64-bit integers as strings, bytes as Base64, no default values.
 *
 * <p><b>Where it stands.</b> Below the gateway; it handles messages, not calls.
 *
 * <p><b>Thread.</b> Reading and writing are pure functions. A {@link dev.pharos.server.http.json.JsonObjectSplitter}
 * belongs to its caller.
 *
 * <p><b>May use.</b> protobuf, Gson's streaming reader, Netty's buffers, {@code wire}'s errors, {@code java.lang},
 * {@code java.util}, {@code wire.text}.
 */
@NullMarked
package dev.pharos.server.http.json;

import org.jspecify.annotations.NullMarked;
