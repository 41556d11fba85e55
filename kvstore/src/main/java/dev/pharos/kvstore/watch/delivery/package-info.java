/**
 * The watch engine: which watcher has received which events, and what is sent next. It has no thread and no clock of
 * its own.
 *
 * <p>Every watcher has a position: it has received all its events below that revision. Watchers at the same position
 * form a group with one cursor, so that advancing it moves all of them. Each stream has a main group, which is nearly
 * always synced. A watcher is in another group if it started in the past, or if the connection was full in the middle
 * of a revision.
 *
 * <pre>
 *             starts now, or at a future revision
 *   created ----------------------------------------> main group, synced <----+
 *      |                                                   |                  | caught up
 *      | starts in the past              connection full,  v                  |
 *      +-----------------> other group   missed changes  main group, unsynced-+
 *                             |    ^                       |      |
 *                             |    +---- undelivered ------+      |
 *         reaches the main    |          in one revision          v
 *         group: joins it     +-----------------------> canceled: compacted
 * </pre>
 *
 * <p>Nothing is queued for a full connection: the missing events are read again later, from the recent events or the
 * history.
 *
 * <p>Threads: the hub's thread owns everything here; {@link dev.pharos.kvstore.watch.delivery.WatchEngine} asserts it.
 */
@NullMarked
package dev.pharos.kvstore.watch.delivery;

import org.jspecify.annotations.NullMarked;
