/**
 * The files of a continuous backup, in a directory or an S3 bucket. {@link BackupArchive} describes their layout,
 * {@link BackupFileCodec} their format.
 */
@NullMarked
package dev.pharos.recovery.archive;

import org.jspecify.annotations.NullMarked;
