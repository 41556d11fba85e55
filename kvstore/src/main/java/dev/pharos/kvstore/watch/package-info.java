/**
 * The entry point of the watch engine: {@link WatchHub} with its thread, and the handles to its streams.
 *
 * <pre>
 *  apply thread ---> [change queue] --+
 *  RPC threads  ---> [task queue] ----+---> watch-hub: WatchEngine ---> WatchSink of each stream
 *                        ^                       |
 *                        +---- watch-history <---+  (older events, previous pairs)
 * </pre>
 *
 * <p>Threads: {@code watch-hub} owns all watchers; {@code watch-history} reads from disk for it. The handles are
 * thread-safe.
 */
@NullMarked
package dev.pharos.kvstore.watch;

import org.jspecify.annotations.NullMarked;
