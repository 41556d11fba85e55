/**
 * What a member has on disk: the {@link WriteAheadLog} and the {@link SnapshotStore}. {@link MemberStorage} opens
 * both, and {@link WalRecovery} checks and repairs an existing log first.
 *
 * <p>Threads: the log writer owns the log. Spare segments are filled on an executor and handed over under a lock.
 */
@NullMarked
package dev.pharos.raft.storage;

import org.jspecify.annotations.NullMarked;
