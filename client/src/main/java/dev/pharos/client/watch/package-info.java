/**
 * Watches that deliver every change of their keys, in order and without gaps. {@code Client.watch} starts one, from
 * {@link WatchOptions}. It goes through these states:
 *
 * <pre>
 *   read snapshot --&gt; watch --next events compacted--&gt; read current keys, deliver difference --&gt; watch
 *        ^              |
 *        |              +-- buffer full --&gt; cancelled until the listener has caught up --&gt; watch
 *        |              |
 *        +--------------+ another history: a backup was restored
 * </pre>
 *
 * <p>Threads: each watch runs one task at a time on callback threads, and that task owns its state.
 */
@NullMarked
package dev.pharos.client.watch;

import org.jspecify.annotations.NullMarked;
