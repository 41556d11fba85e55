/**
 * The connections to one other member: {@link PeerConnections} and its parts.
 *
 * <pre>
 *   messages in   PeerStreamReader, one for each stream type  ---> DeferredInbox
 *   messages out  PeerStreamWriter, one for each stream type, while the other member keeps the stream open
 *                 RaftMessagePoster: one request for each message, while there is no stream
 *   snapshots     SnapshotUploadStream, a connection for each snapshot
 *   health        Prober; PeerStatus combines what all connections report
 * </pre>
 *
 * <p>Threads: each part belongs to one event loop. {@code PeerConnections} is thread-safe and doesn't block; {@code
 * SnapshotUploadStream} needs a thread that may block.
 */
@NullMarked
package dev.pharos.server.cluster.peer.connection;

import org.jspecify.annotations.NullMarked;
