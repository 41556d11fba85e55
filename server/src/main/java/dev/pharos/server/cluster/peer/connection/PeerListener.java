package dev.pharos.server.cluster.peer.connection;

import java.time.Duration;

/**
 * Receives the events of the connections to other members, for logs and metrics. Called on any thread; must not block.
 */
public interface PeerListener {

    default void becameActive(long member) {}

    default void becameInactive(long member, String reason) {}

    /** The member has connected and announced its limits; an empty string if it has announced none. */
    default void limitsAnnounced(long member, String limits) {}

    /** A stream from the member is open. */
    default void streamOpened(long member, StreamType type) {}

    default void streamLost(long member, StreamType type, String reason) {}

    /** The member rejected a request. Status 410 or 403 means that this member was removed from the cluster. */
    default void rejected(long member, int status, String text) {}

    /** The TLS handshake failed on either side. Called for each attempt to connect. */
    default void handshakeFailed(long member, PeerUrl url, String reason) {}

    /** A peer URL can't be used and is ignored. */
    default void invalidPeerUrl(long member, String reason) {}

    default void sent(long member, long bytes) {}

    /** A message was dropped. */
    default void sendFailed(long member, String reason) {}

    default void received(long member, long bytes) {}

    /** The received data is not a valid message. */
    default void receiveFailed(String from, String reason) {}

    /**
     * The member responded to a probe.
     *
     * @param clockDifference how far its clock is ahead of the local one
     */
    default void probed(long member, Duration roundTrip, Duration clockDifference) {}

    default void probeFailed(long member, String reason) {}

    default void snapshotSending(long member) {}

    default void snapshotSent(long member, long bytes, Duration took) {}

    default void snapshotSendFailed(long member, String reason) {}

    default void snapshotReceiving(long member) {}

    default void snapshotReceived(long member, long bytes, Duration took) {}

    default void snapshotReceiveFailed(long member, String reason) {}
}
