/**
 * etcd's gRPC services, one thin class each: it converts the request, calls an operation, and sends the response or an
 * error.
 *
 * <p>Threads: requests arrive on event loops, which must not block; responses are sent from any thread, one at a time
 * for each call.
 */
@NullMarked
package dev.pharos.server.api.grpc;

import org.jspecify.annotations.NullMarked;
