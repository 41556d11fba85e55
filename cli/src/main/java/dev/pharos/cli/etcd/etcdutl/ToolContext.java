package dev.pharos.cli.etcd.etcdutl;

import dev.pharos.recovery.datadir.ToolLog;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ProgressLine;
import java.io.PrintStream;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * The output streams of a command of {@code etcdutl}.
 *
 * @param out for results, with one character for each byte
 * @param err for everything else, as ordinary text
 * @param log writes to {@code err}
 * @param progress writes to {@code err}
 */
public record ToolContext(PrintStream out, PrintStream err, ToolLog log, ProgressLine progress) {
    /**
     * Converts an argument into a path.
     *
     * @throws ExitException if it can't be a path
     */
    static Path path(String argument) {
        try {
            return Path.of(argument);
        } catch (InvalidPathException invalid) {
            throw ExitException.error("open " + argument.replace("\0", "\\x00") + ": invalid argument");
        }
    }
}
