/** The tests of {@code storage.wal}. */
@NullMarked
package dev.pharos.raft.storage.wal;

import org.jspecify.annotations.NullMarked;
