/**
 * The work on files. {@link SnapshotStatusReader} and {@link HashKvReader} read snapshots, {@link SnapshotRestore}
 * creates a data directory from one. {@link OfflineDefragmentation}, {@link StorageMigration} and {@link DataDirCopy}
 * work on the data directory of a stopped member.
 *
 * <p>Existing files are never changed in place: a new file or directory is written under a temporary name and then
 * renamed.
 */
@NullMarked
package dev.pharos.recovery.datadir;

import org.jspecify.annotations.NullMarked;
