package dev.pharos.server.cluster.peer;

import dev.pharos.raft.model.Snapshot;
import java.io.IOException;

/** Port: stores the snapshots that other members send. */
@FunctionalInterface
public interface SnapshotSink {
    /** Prepares to receive a snapshot. Several may be received at the same time. May block. */
    IncomingSnapshot begin(Snapshot snapshot) throws IOException;
}
