/**
 * The work on files. {@link dev.pharos.cli.etcdutl.datadir.SnapshotStatusReader} and {@link
 * dev.pharos.cli.etcdutl.datadir.HashKvReader} read snapshots, {@link dev.pharos.cli.etcdutl.datadir.SnapshotRestore}
 * creates a data directory from one. {@link dev.pharos.cli.etcdutl.datadir.OfflineDefragmentation}, {@link
 * dev.pharos.cli.etcdutl.datadir.StorageMigration} and {@link dev.pharos.cli.etcdutl.datadir.DataDirCopy} work on the
 * data directory of a stopped member.
 *
 * <p>Existing files are never changed in place: a new file or directory is written under a temporary name and then
 * renamed.
 */
@NullMarked
package dev.pharos.cli.etcdutl.datadir;

import org.jspecify.annotations.NullMarked;
