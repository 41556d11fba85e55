/** The tests of {@code log}. Some of them compare it with a plain list. */
@NullMarked
package dev.pharos.raft.log;

import org.jspecify.annotations.NullMarked;
