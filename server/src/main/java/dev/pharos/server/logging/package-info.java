/**
 * <b>What lives here.</b> The server's log: {@link dev.pharos.server.logging.ServerLog} writes etcd's two log formats,
 * and {@link dev.pharos.server.logging.JulBridge} redirects the messages of libraries to it.
 *
 * <pre>
 *  any thread ---> LogEntry (encodes) ---> LogLineQueue (bounded; drops and counts lines when full)
 *                                              |
 *                             log-writer ------+---> LogSink: stderr, stdout, file, rotating file
 * </pre>
 *
 * <p><b>Where it stands.</b> At the bottom of the module; every package may log.
 *
 * <p><b>Thread.</b> An entry belongs to the thread that created it. The thread {@code log-writer} owns the sinks and is
 * the only one that a blocked output can stop. The queue and the sampler are thread-safe.
 *
 * <p><b>May use.</b> The JDK, {@code wire.text}.
 */
@NullMarked
package dev.pharos.server.logging;

import org.jspecify.annotations.NullMarked;
