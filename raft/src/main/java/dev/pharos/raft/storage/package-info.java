/**
 * The entry point of the storage: {@link dev.pharos.raft.storage.MemberStorage} opens or creates everything that a
 * member has on disk.
 *
 * <p>Threads: the one that starts and stops the member.
 */
@NullMarked
package dev.pharos.raft.storage;

import org.jspecify.annotations.NullMarked;
