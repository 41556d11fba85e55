/**
 * The JSON format of protobuf messages as etcd's gateway reads and writes it: field names as in the schema, 64-bit
 * integers as strings, bytes as Base64, no default values.
 *
 * <p>Threads: reading and writing are pure functions. A {@link JsonObjectSplitter} belongs
 * to its caller.
 */
@NullMarked
package dev.pharos.server.network.http.json;

import org.jspecify.annotations.NullMarked;
