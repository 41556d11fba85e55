/**
 * A simulated disk in memory. It can lose unsynced data, tear writes, fail and corrupt data on demand, and counts these
 * faults.
 */
@NullMarked
package dev.pharos.raft.simulation.disk;

import org.jspecify.annotations.NullMarked;
