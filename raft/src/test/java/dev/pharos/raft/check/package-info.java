/** The tests of {@code check}. */
@NullMarked
package dev.pharos.raft.check;

import org.jspecify.annotations.NullMarked;
