package dev.pharos.server.cluster.peer.connection;

/** The first byte of a frame on a {@code msgapp} stream. */
final class AppendFrameType {
    static final int HEARTBEAT = 0;
    static final int ENTRIES = 1;
    static final int MESSAGE = 2;

    private AppendFrameType() {}
}
