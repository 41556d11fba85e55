/**
 * <b>What lives here.</b> The operations that clients can request, independent of the protocol. Each one validates its
 * request, then proposes it or reads. The returned stage fails with a
 * {@link dev.pharos.kvstore.model.RequestRejectedException}.
 *
 * <p><b>Where it stands.</b> Below the gRPC services, which only translate messages. The lock and election services use
 * it as well, like a client.
 *
 * <p><b>Thread.</b> Any; nothing blocks. Stages complete on the caller's thread or on threads of the Raft library.
 *
 * <p><b>May use.</b> {@code v2store}, {@code backend}, {@code auth}, {@code validation}, {@code proposal}, {@code
 * apply}, the applied state, {@code raft}'s node and status.
 */
@NullMarked
package dev.pharos.kvstore.operations;

import org.jspecify.annotations.NullMarked;
