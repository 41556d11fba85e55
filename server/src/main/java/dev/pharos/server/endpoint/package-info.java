/**
 * <b>What lives here.</b> The listeners of a member: for clients, for peers, for monitoring, and the in-process one for
 * the JSON gateway. {@link dev.pharos.server.endpoint.GrpcServiceSet} puts the gRPC services together.
 *
 * <p><b>Where it stands.</b> Above all services and listeners; {@link dev.pharos.server.KvServer} opens and closes it.
 *
 * <p><b>Thread.</b> The thread that starts or stops the server; requests run on the event loops.
 *
 * <p><b>May use.</b> {@code auth}, {@code tls}, {@code adapter}, {@code http}, {@code listen}, {@code resources},
 * {@code rpc}, {@code telemetry}, {@code warmup}.
 */
@NullMarked
package dev.pharos.server.endpoint;

import org.jspecify.annotations.NullMarked;
