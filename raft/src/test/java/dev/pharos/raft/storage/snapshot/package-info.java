/** The tests of {@code storage.snapshot}. */
@NullMarked
package dev.pharos.raft.storage.snapshot;

import org.jspecify.annotations.NullMarked;
