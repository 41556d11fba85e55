/**
 * The operations that clients can request, independent of the protocol. Each one validates its request, then proposes
 * it or reads. The returned stage fails with a {@link dev.pharos.kvstore.model.RequestRejectedException}.
 *
 * <p>Threads: any; nothing blocks. Stages complete on the caller's thread or on threads of the Raft library.
 */
@NullMarked
package dev.pharos.kvstore.operations;

import org.jspecify.annotations.NullMarked;
