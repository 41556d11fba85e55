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
        return readLine(in, line) ? Optional.of(line.toString()) : Optional.empty();
    }

    /** The next line, or the rest of the input if that has no line feed. */
    public String nextLineOrRest() {
        StringBuilder line = new StringBuilder();
        readLine(in, line);
        return line.toString();
    }

    /** Appends a line without its line feed, and returns whether it had one. Reads nothing beyond it. */
    static boolean readLine(InputStream in, StringBuilder line) {
        try {
            int next = in.read();
            while (next >= 0 && next != '\n') {
                line.append((char) next);
                next = in.read();
            }
            return next >= 0;
        } catch (IOException gone) {
            throw new UncheckedIOException(gone);
        }
    }
}
