/**
 * The recovery of an existing log: it finds the segments, reads them, chooses the snapshot to start from, finds the end
 * of the log, and repairs it so that entries can be appended.
 *
 * <p>The whole log is checked before anything is changed:
 *
 * <pre>
 *   first pass:  markers, last hard state, identity, checksums --> newest marker with a usable snapshot
 *   second pass: the entries after that snapshot                --> is the hard state possible?
 *   then:        copy a torn tail, overwrite it with zeros, continue
 * </pre>
 */
@NullMarked
package dev.pharos.raft.storage.recovery;

import org.jspecify.annotations.NullMarked;
