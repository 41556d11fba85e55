/**
 * An in-memory network for tests that run whole members.
 *
 * <p>Threads: each member has one thread, which delivers the messages that were sent to it.
 */
@NullMarked
package dev.pharos.raft.transport;

import org.jspecify.annotations.NullMarked;
