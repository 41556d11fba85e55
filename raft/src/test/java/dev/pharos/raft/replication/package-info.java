/** The tests of {@code replication}. */
@NullMarked
package dev.pharos.raft.replication;

import org.jspecify.annotations.NullMarked;
