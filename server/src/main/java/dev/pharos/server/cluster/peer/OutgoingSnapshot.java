package dev.pharos.server.cluster.peer;

import dev.pharos.raft.model.Snapshot;
import java.io.IOException;
import java.io.OutputStream;

/** A snapshot that is being sent to another member. Used by one thread, which may block. */
public interface OutgoingSnapshot extends AutoCloseable {
    /** Describes exactly what the body contains, which may be newer than the requested snapshot. */
    Snapshot snapshot();

    /** The size of the body. */
    long sizeBytes();

    /** Writes the body, once. */
    void writeTo(OutputStream out) throws IOException;

    /** Releases the snapshot, whether it was sent or not. */
    @Override
    void close();
}
