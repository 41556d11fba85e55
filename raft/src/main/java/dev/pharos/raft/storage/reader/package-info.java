/**
 * Reading entries that are still in the log on disk, but no longer in memory: {@link
 * dev.pharos.raft.storage.reader.WalEntryReader}. As long as these entries are kept, a member that was away receives
 * them and needs no snapshot.
 *
 * <p>It reads files while the log appends to them and deletes them. This is safe because the checksum of each segment
 * can be verified from its start, and because only entries that are already on disk are requested.
 */
@NullMarked
package dev.pharos.raft.storage.reader;

import org.jspecify.annotations.NullMarked;
