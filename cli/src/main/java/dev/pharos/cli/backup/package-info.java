/**
 * {@code pharos backup}, {@code restore} and {@code undo}.
 *
 * <pre>
 *   cluster -> ContinuousBackup -> BackupArchive -> BackupReader -> StoreImage -> NewCluster -> data directories
 *                                                                        +-----> UndoCommand, VerifyCommand
 * </pre>
 */
@NullMarked
package dev.pharos.cli.backup;

import org.jspecify.annotations.NullMarked;
