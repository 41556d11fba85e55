package dev.pharos.server.cluster.peer;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A snapshot that is being received from another member. Used by one thread at a time, which may block. */
public interface IncomingSnapshot {
    /** Writes the next chunk of the body; the buffer is reused afterwards. */
    void write(ByteBuffer chunk) throws IOException;

    /** Completes the snapshot after the whole body: when this returns, the snapshot survives a crash. */
    void complete() throws IOException;

    /** Deletes everything that was received. Called once, instead of {@link #complete} or after it has failed. */
    void abort();
}
