/**
 * {@link dev.pharos.client.Client}, the entry point, and its builder.
 *
 * <p>Threads: a client is thread-safe, a builder is not.
 */
@NullMarked
package dev.pharos.client;

import org.jspecify.annotations.NullMarked;
