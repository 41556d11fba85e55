/**
 * The multi-version store: {@link MvccStore} keeps every key with its history of revisions, {@link WriteTxn} changes
 * it, {@link ReadView} reads it, and {@link Compactor} removes old revisions.
 *
 * <pre>
 *   begin - put, delete - end   one log entry  ->  staged rows, edited index, pending records
 *   publish                     one batch      ->  rows on disk, then the index for readers, then the events
 *   compact                     logical now    ->  removal later, on the compactor's thread
 * </pre>
 *
 * <p>Threads: the apply thread owns all changes. Views, scans, hashes and the history are thread-safe. The compactor
 * has its own thread.
 */
@NullMarked
package dev.pharos.kvstore.mvcc;

import org.jspecify.annotations.NullMarked;
