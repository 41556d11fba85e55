/** The tests of {@code storage.record}. */
@NullMarked
package dev.pharos.raft.storage.record;

import org.jspecify.annotations.NullMarked;
