/**
 * The tests of the whole storage: directories on a real disk, and logs that are exchanged with a real etcd if one is
 * installed.
 *
 * <p>Threads: one, and those of the servers that the tests start.
 */
@NullMarked
package dev.pharos.raft.storage;

import org.jspecify.annotations.NullMarked;
