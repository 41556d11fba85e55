/**
 * The sources of watch events: the queue from the apply thread, the recent events in memory, and the history on disk,
 * which is read on another thread.
 *
 * <p>Threads: the hub's thread owns everything except {@code ChangeBatchQueue}, which has a lock, and the tasks that
 * {@code AsyncHistoryReader} gives to its worker.
 */
@NullMarked
package dev.pharos.kvstore.watch.event;

import org.jspecify.annotations.NullMarked;
