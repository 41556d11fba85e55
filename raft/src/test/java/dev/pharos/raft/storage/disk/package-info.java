/** The tests of {@code storage.disk}. */
@NullMarked
package dev.pharos.raft.storage.disk;

import org.jspecify.annotations.NullMarked;
