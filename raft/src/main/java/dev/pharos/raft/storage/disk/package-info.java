/**
 * The interface to a disk: {@link Disk} for a directory and {@link DiskFile} for a file in it. There is an
 * implementation for real directories, and {@link StorageException} for all failures of the storage.
 *
 * <p>The interface promises only what a real disk does: written data is durable only after {@code sync}, and names only
 * after {@code syncDirectory}.
 *
 * <p>Threads: different threads may use different files at the same time, but not the same file.
 */
@NullMarked
package dev.pharos.raft.storage.disk;

import org.jspecify.annotations.NullMarked;
