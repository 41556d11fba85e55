/**
 * The files of a continuous backup, in a folder or a bucket of S3. {@link dev.pharos.cli.backup.archive.BackupArchive}
 * describes their layout, {@link dev.pharos.cli.backup.archive.PieceCodec} their format.
 */
@NullMarked
package dev.pharos.cli.backup.archive;

import org.jspecify.annotations.NullMarked;
