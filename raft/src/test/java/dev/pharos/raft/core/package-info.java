/** The tests of {@code core}. Most of them compare the complete {@code Ready} after an input. */
@NullMarked
package dev.pharos.raft.core;

import org.jspecify.annotations.NullMarked;
