/**
 * Writing the log: {@link dev.pharos.raft.storage.wal.WriteAheadLog}, its options and input, its segments, and the
 * spare segments that are created in advance.
 *
 * <p>The recovery opens existing logs for appending. The life of a segment:
 *
 * <pre>
 *   0.tmp, zeros --(head written, synced)--> renamed, directory synced --> active --(full)-->
 *   truncated to its content --> finished --(released)--> deleted
 * </pre>
 *
 * <p>Nothing in a segment is acknowledged before its name is durable. At most the newest segment ends with zeros.
 *
 * <p>Threads: the log writer owns the log. Spare segments are filled on an executor and handed over under a lock.
 */
@NullMarked
package dev.pharos.raft.storage.wal;

import org.jspecify.annotations.NullMarked;
