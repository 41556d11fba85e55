/**
 * Continuous backups, and new clusters from a backup or from the survivors of a lost quorum.
 *
 * <pre>
 *   cluster -> ContinuousBackup -> BackupArchive -> BackupReader -> StoreImage -> NewCluster -> data directories
 *   stopped members -> QuorumRecovery ----------------------------------^
 * </pre>
 */
@NullMarked
package dev.pharos.recovery.backup;

import org.jspecify.annotations.NullMarked;
