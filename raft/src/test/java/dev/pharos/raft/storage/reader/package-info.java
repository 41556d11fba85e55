/** The tests of {@code storage.reader}. */
@NullMarked
package dev.pharos.raft.storage.reader;

import org.jspecify.annotations.NullMarked;
