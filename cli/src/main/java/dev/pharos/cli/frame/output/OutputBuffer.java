package dev.pharos.cli.frame.output;

import dev.pharos.runtime.text.ByteText;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * Buffers the output of a program, which is in the form of {@link ByteText}. Not thread-safe. Methods throw
 * {@link UncheckedIOException} if the stream is closed.
 */
public final class OutputBuffer {
    private static final int BUFFER_BYTES = 1 << 16;

    private final OutputStream target;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int used;

    public OutputBuffer(OutputStream target) {
        this.target = target;
    }

    public OutputBuffer line(String text) {
        return print(text).print("\n");
    }

    public OutputBuffer print(String text) {
        return raw(ByteText.bytes(text));
    }

    OutputBuffer raw(byte[] bytes) {
        if (bytes.length > BUFFER_BYTES - used) {
            flush();
        }
        if (bytes.length > BUFFER_BYTES) {
            write(bytes, bytes.length);
        } else {
            System.arraycopy(bytes, 0, buffer, used, bytes.length);
            used += bytes.length;
        }
        return this;
    }

    public void flush() {
        write(buffer, used);
        used = 0;
    }

    private void write(byte[] bytes, int length) {
        try {
            target.write(bytes, 0, length);
            target.flush();
        } catch (IOException gone) {
            throw new UncheckedIOException(gone);
        }
    }
}
