/** The connections to one other member, and their codecs. {@link PeerConnections} explains the design. */
@NullMarked
package dev.pharos.server.cluster.peer.connection;

import org.jspecify.annotations.NullMarked;
