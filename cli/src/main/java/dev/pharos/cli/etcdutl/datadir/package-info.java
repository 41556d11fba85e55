/**
 * <b>What lives here.</b> The work on files. {@link dev.pharos.cli.etcdutl.datadir.SnapshotStatusReader} and
 * {@link dev.pharos.cli.etcdutl.datadir.HashKvReader} read snapshots,
 * {@link dev.pharos.cli.etcdutl.datadir.SnapshotRestore} creates a data directory from one.
 * {@link dev.pharos.cli.etcdutl.datadir.OfflineDefragmentation},
 * {@link dev.pharos.cli.etcdutl.datadir.StorageMigration} and
 * {@link dev.pharos.cli.etcdutl.datadir.DataDirCopy} work on the data directory of a stopped member.
 *
 * <p><b>Where it stands.</b> Between the commands and the file formats of {@code kvstore} and {@code raft}. Existing
 * files are never changed in place: a new file or directory is written under a temporary name and then renamed.
 *
 * <p><b>Thread.</b> The main thread.
 *
 * <p><b>May use.</b> {@code etcdutl.output}, {@code etcdutl.console}, {@code output}, {@code runtime}, {@code text};
 * the file formats of {@code kvstore}; storage, codec and model of {@code raft}.
 */
@NullMarked
package dev.pharos.cli.etcdutl.datadir;

import org.jspecify.annotations.NullMarked;
