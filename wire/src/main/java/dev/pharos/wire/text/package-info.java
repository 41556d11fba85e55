/**
 * <b>What lives here.</b> Quoted text, durations and JSON strings in the notation of Go programs. Tools compare etcd's
 * messages, logs and output, so they must match exactly.
 *
 * <p><b>Where it stands.</b> At the bottom. The server and the tools share it.
 *
 * <p><b>Thread.</b> Any. Nothing here has state.
 *
 * <p><b>May use.</b> The JDK.
 */
@NullMarked
package dev.pharos.wire.text;

import org.jspecify.annotations.NullMarked;
