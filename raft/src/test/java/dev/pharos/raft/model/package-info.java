/** The tests of {@code model}. */
@NullMarked
package dev.pharos.raft.model;

import org.jspecify.annotations.NullMarked;
