/**
 * The interfaces to the network: one for sending messages, one for receiving them.
 *
 * <p>The user of the library implements it and passes incoming messages to {@link Inbox}.
 *
 * <p>Threads: any; implementations are thread-safe and never block the caller.
 */
@NullMarked
package dev.pharos.raft.transport;

import org.jspecify.annotations.NullMarked;
