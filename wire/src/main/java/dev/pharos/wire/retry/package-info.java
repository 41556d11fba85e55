/**
 * The exponential backoff between retries.
 *
 * <p>Threads: any, but only one at a time uses a backoff.
 */
@NullMarked
package dev.pharos.wire.retry;

import org.jspecify.annotations.NullMarked;
