/** The tests of {@code quorum}. Most of them compare it with slower, more obvious definitions. */
@NullMarked
package dev.pharos.raft.quorum;

import org.jspecify.annotations.NullMarked;
