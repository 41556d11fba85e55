/**
 * The storage on disk: {@link Backend} keeps column families of rows in RocksDB. Changes are written as an atomic
 * {@link RowBatch}, and a {@link BackendSnapshot} gives a consistent view to readers. RocksDB's write-ahead log is
 * disabled: the Raft log has the same purpose, and changes that weren't flushed are applied again from there.
 *
 * <p>Threads: any, unless a type says otherwise; a batch and a cursor have one user at a time.
 */
@NullMarked
package dev.pharos.kvstore.backend;

import org.jspecify.annotations.NullMarked;
