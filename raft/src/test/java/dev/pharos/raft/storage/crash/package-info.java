/**
 * The tests of the storage with crashes, faults and corruption: scripts that write to it, a simple model of what must
 * be found afterwards, and tests that try every position and every kind of failure.
 */
@NullMarked
package dev.pharos.raft.storage.crash;

import org.jspecify.annotations.NullMarked;
