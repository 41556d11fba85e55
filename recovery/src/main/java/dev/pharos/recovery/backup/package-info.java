/**
 * Continuous backups, and new clusters from a backup or from the survivors of a lost quorum. {@link ContinuousBackup}
 * shows how the classes work together.
 */
@NullMarked
package dev.pharos.recovery.backup;

import org.jspecify.annotations.NullMarked;
