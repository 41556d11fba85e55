/**
 * The properties from figure 3 of the Raft paper and a few more. Each has its own class and is checked incrementally
 * after every step of a simulation.
 */
@NullMarked
package dev.pharos.raft.simulation.invariant;

import org.jspecify.annotations.NullMarked;
