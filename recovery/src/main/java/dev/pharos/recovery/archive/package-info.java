/**
 * The files of a continuous backup, in a folder or a bucket of S3. {@link dev.pharos.recovery.archive.BackupArchive}
 * describes their layout, {@link dev.pharos.recovery.archive.PieceCodec} their format.
 */
@NullMarked
package dev.pharos.recovery.archive;

import org.jspecify.annotations.NullMarked;
