/**
 * Calls and streams to the cluster: {@link ClusterChannel} with connections, TLS, auth tokens
 * and retries.
 *
 * <pre>
 *   call --&gt; connection to the active member --&gt; auth token (login if none) --&gt; send
 *                 ^                                                              |
 *                 +--- another member if a retry is safe; once with a new token -+
 * </pre>
 *
 * <p>Threads: thread-safe. One event loop does all network I/O, runs timers and completes futures; never block it.
 */
@NullMarked
package dev.pharos.client.internal.channel;

import org.jspecify.annotations.NullMarked;
