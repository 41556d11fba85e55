package dev.pharos.server.cluster.peer;

import java.io.IOException;

/** Port: provides the snapshots for other members. */
@FunctionalInterface
public interface SnapshotSource {
    /** Opens a snapshot of the current state. May block. */
    OutgoingSnapshot open() throws IOException;
}
