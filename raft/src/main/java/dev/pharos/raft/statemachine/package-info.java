/**
 * The interfaces of the state machine and of observers, which the user of the library implements.
 *
 * <p>Threads: the apply thread calls the state machine; each type documents the exceptions.
 */
@NullMarked
package dev.pharos.raft.statemachine;

import org.jspecify.annotations.NullMarked;
