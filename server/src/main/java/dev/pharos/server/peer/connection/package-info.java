/**
 * <b>What lives here.</b> The connections to one other member:
 * {@link dev.pharos.server.peer.connection.PeerConnections} and its parts.
 *
 * <pre>
 *   messages in   PeerStreamReader, one for each stream type  ---> DeferredInbox
 *   messages out  PeerStreamWriter, one for each stream type, while the other member keeps the stream open
 *                 RaftMessagePoster: one request for each message, while there is no stream
 *   snapshots     SnapshotUploadStream, a connection for each snapshot
 *   health        Prober; PeerStatus combines what all connections report
 * </pre>
 *
 * <p><b>Where it stands.</b> Between the wire format and {@code PeerNetwork}, which knows the members.
 *
 * <p><b>Thread.</b> Each part belongs to one event loop. {@code PeerConnections} is thread-safe and doesn't block;
 * {@code SnapshotUploadStream} needs a thread that may block.
 *
 * <p><b>May use.</b> {@code tls}, {@code receive}, {@code http.exchange}, {@code listen}, {@code peer.codec}; Netty,
 * Gson.
 */
@NullMarked
package dev.pharos.server.peer.connection;

import org.jspecify.annotations.NullMarked;
