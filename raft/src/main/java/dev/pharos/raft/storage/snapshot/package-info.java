/**
 * The snapshot files, called {@code TERM-INDEX.snap}, in their own directory. Each contains a checksum and a {@code
 * raftpb.Snapshot}.
 *
 * <p>The two are kept consistent by an order: a snapshot file is durable before its marker is written to the log, and
 * it is deleted only after the log has a newer marker.
 *
 * <p>Threads: one at a time: the one that takes or installs a snapshot.
 */
@NullMarked
package dev.pharos.raft.storage.snapshot;

import org.jspecify.annotations.NullMarked;
