/**
 * The work on files. {@link dev.pharos.recovery.datadir.SnapshotStatusReader} and {@link
 * dev.pharos.recovery.datadir.HashKvReader} read snapshots, {@link dev.pharos.recovery.datadir.SnapshotRestore}
 * creates a data directory from one. {@link dev.pharos.recovery.datadir.OfflineDefragmentation}, {@link
 * dev.pharos.recovery.datadir.StorageMigration} and {@link dev.pharos.recovery.datadir.DataDirCopy} work on the
 * data directory of a stopped member.
 *
 * <p>Existing files are never changed in place: a new file or directory is written under a temporary name and then
 * renamed.
 */
@NullMarked
package dev.pharos.recovery.datadir;

import org.jspecify.annotations.NullMarked;
