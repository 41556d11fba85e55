/**
 * The listeners of a member: for clients, for peers, for monitoring, and the in-process one for the JSON gateway.
 * {@link dev.pharos.server.endpoint.GrpcServiceSet} puts the gRPC services together.
 *
 * <p>Threads: the thread that starts or stops the server; requests run on the event loops.
 */
@NullMarked
package dev.pharos.server.endpoint;

import org.jspecify.annotations.NullMarked;
