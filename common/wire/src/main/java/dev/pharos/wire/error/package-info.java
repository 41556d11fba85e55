/**
 * The errors of etcd's API. {@link EtcdError} lists the errors with their gRPC status codes and exact messages, because
 * clients in every language recognise an error by its message. {@link ErrorExplanation} adds a human-readable
 * explanation.
 *
 * <p>Servers create their errors from this list, and clients use the same list to recognise them.
 */
@NullMarked
package dev.pharos.wire.error;

import org.jspecify.annotations.NullMarked;
