package dev.pharos.cli.frame;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;

/** Reads standard input line by line. Not thread-safe. */
public final class StandardInputReader {
    private final InputStream in;

    public StandardInputReader(RunningCommand command) {
        this.in = new BufferedInputStream(command.processContext().in());
    }

    /** The next line that ends with a line feed; empty if there is none. */
    public Optional<String> nextLine() {
        StringBuilder line = new StringBuilder();
        try {
            int next = in.read();
            while (next >= 0 && next != '\n') {
                line.append((char) next);
                next = in.read();
            }
            return next < 0 ? Optional.empty() : Optional.of(line.toString());
        } catch (IOException gone) {
            throw new UncheckedIOException(gone);
        }
    }

    /** The next line, or the rest of the input if that has no line feed. */
    public String nextLineOrRest() {
        StringBuilder line = new StringBuilder();
        try {
            int next = in.read();
            while (next >= 0 && next != '\n') {
                line.append((char) next);
                next = in.read();
            }
        } catch (IOException gone) {
            throw new UncheckedIOException(gone);
        }
        return line.toString();
    }
}
