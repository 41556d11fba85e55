/**
 * The HTTP handlers of the peer listeners, the {@link PeerClient} that calls them, and the network that carries Raft's
 * messages. {@link PeerNetwork} explains the design.
 */
@NullMarked
package dev.pharos.server.cluster.peer;

import org.jspecify.annotations.NullMarked;
