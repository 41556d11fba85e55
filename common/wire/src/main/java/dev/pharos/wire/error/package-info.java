/**
 * The errors of etcd's API: {@link EtcdError} lists them with their gRPC codes and exact texts, because clients in
 * every language recognise errors by the text. {@link ErrorExplanation} adds a text for people.
 *
 * <p>Servers create errors from this table, and clients recognise them by it.
 */
@NullMarked
package dev.pharos.wire.error;

import org.jspecify.annotations.NullMarked;
