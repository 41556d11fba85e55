/**
 * The files of a continuous backup, in a folder or a bucket of S3. {@link BackupArchive} describes their layout,
 * {@link BackupFileCodec} their format.
 */
@NullMarked
package dev.pharos.recovery.archive;

import org.jspecify.annotations.NullMarked;
