/**
 * <b>What lives here.</b> etcd's gRPC services, one thin class each: it converts the request, calls an operation, and
 * sends the response or an error.
 *
 * <p><b>Where it stands.</b> Above the operations and the watch hub of {@code kvstore}. The JSON gateway calls the same
 * services in process.
 *
 * <p><b>Thread.</b> Requests arrive on event loops, which must not block; responses are sent from any thread, one at a
 * time for each call.
 *
 * <p><b>May use.</b> {@code auth}, {@code coordination}, {@code logging}, {@code rpc.message}, gRPC and the generated
 * messages.
 */
@NullMarked
package dev.pharos.server.rpc;

import org.jspecify.annotations.NullMarked;
