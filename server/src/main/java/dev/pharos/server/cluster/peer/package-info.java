/**
 * The HTTP handlers of the peer listeners, and {@link PeerNetwork}: the network between members
 * in etcd's own protocol.
 *
 * <pre>
 *   RaftNode --- send, sendSnapshot ---> PeerNetwork ---> PeerConnections, one for each member
 *   Inbox    <--- DeferredInbox -------- PeerConnections, RaftRequestRouter (/raft, /raft/stream, /raft/snapshot)
 *   files    <--- SnapshotSink, SnapshotSource --- SnapshotReceiver, SnapshotSender
 * </pre>
 *
 * <p>Threads: requests run on the event loops, snapshot transfers on threads of their own. {@code PeerNetwork} is
 * thread-safe and doesn't block, except in {@code close}.
 */
@NullMarked
package dev.pharos.server.cluster.peer;

import org.jspecify.annotations.NullMarked;
