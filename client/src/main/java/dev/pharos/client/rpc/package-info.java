/**
 * <b>Experimental:</b> etcd's gRPC methods with their protobuf messages, for administration (members, maintenance,
 * users) and for tools that show the servers' responses. Thread-safe; futures complete on the network thread.
 */
@NullMarked
package dev.pharos.client.rpc;

import org.jspecify.annotations.NullMarked;
