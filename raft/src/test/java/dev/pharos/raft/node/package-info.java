/**
 * The tests of {@code node}, including some with whole groups on real threads and files, and a member without threads
 * for the simulation.
 *
 * <p>Threads: that of the test, and those of the members. Tests wait for events of the members and don't sleep.
 */
@NullMarked
package dev.pharos.raft.node;

import org.jspecify.annotations.NullMarked;
