package dev.pharos.server.cluster.peer.connection;

/** What the connections to all members share. */
public record PeerConnectionContext(
        LocalMember self,
        PeerConnectionOptions options,
        PeerDialer dialer,
        DeferredInbox inbox,
        PeerListener listener) {}
