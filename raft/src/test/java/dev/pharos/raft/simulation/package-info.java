/**
 * A deterministic simulation of a whole Raft group in one thread, with virtual time. The seed determines the faults of
 * the network and the disks. The history of the clients is checked, and the invariants are checked after every step.
 *
 * <p>It runs the real core, log, node and recovery. Only threads, sockets, files and the clock are simulated.
 */
@NullMarked
package dev.pharos.raft.simulation;

import org.jspecify.annotations.NullMarked;
