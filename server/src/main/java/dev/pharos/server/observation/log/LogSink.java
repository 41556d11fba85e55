package dev.pharos.server.observation.log;

import java.io.IOException;

/** An output of the log. Owned by the writer thread, which also closes it. */
interface LogSink extends AutoCloseable {
    /** Writes complete lines. May block as long as nothing reads the output. */
    void write(byte[] bytes, int length) throws IOException;

    @Override
    void close() throws IOException;
}
