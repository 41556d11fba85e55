package dev.pharos.server.observation.log;

import java.io.IOException;
import java.io.OutputStream;

/** An output of the log. Owned by the writer thread, which also closes it. */
interface LogSink extends AutoCloseable {
    /** Writes complete lines. May block as long as nothing reads the output. */
    void write(byte[] bytes, int length) throws IOException;

    @Override
    void close() throws IOException;

    /**
     * Writes to an open stream.
     *
     * @param closes whether to close the stream with the sink
     */
    record StreamSink(OutputStream stream, boolean closes) implements LogSink {

        @Override
        public void write(byte[] bytes, int length) throws IOException {
            stream.write(bytes, 0, length);
            stream.flush();
        }

        @Override
        public void close() throws IOException {
            if (closes) {
                stream.close();
            }
        }
    }
}
