/** The tests of {@code storage.recovery}. */
@NullMarked
package dev.pharos.raft.storage.recovery;

import org.jspecify.annotations.NullMarked;
