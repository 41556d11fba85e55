/**
 * The multi-version store: {@link dev.pharos.kvstore.mvcc.MvccStore} keeps every key with its history of revisions,
 * {@link dev.pharos.kvstore.mvcc.WriteTxn} changes it, {@link dev.pharos.kvstore.mvcc.ReadView} reads it, and {@link
 * dev.pharos.kvstore.mvcc.Compactor} removes old revisions.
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
