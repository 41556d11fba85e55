/**
 * The server's log: {@link ServerLog} writes etcd's two log formats, and {@link JulBridge} redirects the messages of
 * libraries to it.
 *
 * <pre>
 *  any thread ---> LogEntry (encodes) ---> LogLineQueue (bounded; drops and counts lines when full)
 *                                              |
 *                             log-writer ------+---> LogSink: stderr, stdout, file, rotating file
 * </pre>
 *
 * <p>Threads: an entry belongs to the thread that created it. The thread {@code log-writer} owns the sinks and is the
 * only one that a blocked output can stop. The queue and the sampler are thread-safe.
 */
@NullMarked
package dev.pharos.server.observation.log;

import org.jspecify.annotations.NullMarked;
