/**
 * <b>What lives here.</b> The exponential backoff between retries.
 *
 * <p><b>Where it stands.</b> At the bottom. The server, the clients and the tools share it.
 *
 * <p><b>Thread.</b> Any, but only one at a time uses a backoff.
 *
 * <p><b>May use.</b> The JDK.
 */
@NullMarked
package dev.pharos.wire.retry;

import org.jspecify.annotations.NullMarked;
