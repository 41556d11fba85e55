package dev.pharos.server.cluster.peer.connection;

import java.util.OptionalLong;

/**
 * Whether the connections to a member work. When they fail, the Raft node is notified, so that it needn't wait for a
 * timeout to notice that a leader has died. Thread-safe.
 */
final class PeerStatus {
    private final long member;
    private final PeerListener listener;
    private final DeferredInbox inbox;
    private OptionalLong activeSince = OptionalLong.empty();

    PeerStatus(long member, PeerListener listener, DeferredInbox inbox) {
        this.member = member;
        this.listener = listener;
        this.inbox = inbox;
    }

    synchronized void markActive() {
        if (activeSince.isEmpty()) {
            activeSince = OptionalLong.of(System.nanoTime());
            listener.becameActive(member);
        }
    }

    synchronized void markFailed(String reason) {
        if (activeSince.isPresent()) {
            activeSince = OptionalLong.empty();
            listener.becameInactive(member, reason);
            inbox.unreachable(member);
        }
    }

    synchronized OptionalLong activeSince() {
        return activeSince;
    }
}
