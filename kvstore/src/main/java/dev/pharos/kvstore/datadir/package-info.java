/**
 * The data directory of a member: {@link DataDir} provides its paths, locks it and finds out what it contains.
 * {@link DataDir.RestoredBackupImport} converts a backup that was restored with etcd's tools.
 * {@link ReceivedSnapshotFile} receives the database of a snapshot from another member, and {@link SnapshotImport}
 * creates a store from it.
 *
 * <pre>
 *   DATA-DIR/member/lock           lock of the running member
 *   DATA-DIR/member/wal/           the Raft log, like etcd's; --wal-dir moves it elsewhere
 *   DATA-DIR/member/snap/          the Raft snapshots, like etcd's; db: the database of an etcd member;
 *                                  INDEX.snap.db: the database of a snapshot from another member
 *   DATA-DIR/member/kv/            the first store; kv.tmp: a store that is being filled
 *   DATA-DIR/member/kv-INDEX/      the store from a snapshot; the newest one is used
 * </pre>
 *
 * <p>Used first at every start, before the log and the store are opened. Below {@code activestore}, which installs
 * snapshots.
 *
 * <p>Threads: the starting thread, except for received files. Snapshots are also imported on the apply thread.
 */
@NullMarked
package dev.pharos.kvstore.datadir;

import org.jspecify.annotations.NullMarked;
