package dev.pharos.wire.internal.platform;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reads what only Linux shows, in {@code /proc} (proc(5)). On other systems, the results are empty. */
public final class ProcFileSystem {
    static final Path ROOT = Path.of("/proc");

    private static final String DEFAULT_DESTINATION = "00000000";

    private ProcFileSystem() {}

    /** Returns the directory of this process, which exists only on Linux. */
    public static Path self() {
        return ROOT.resolve("self");
    }

    /** Returns the bytes of a file, each as one character. */
    static Optional<String> read(String name) {
        if (OperatingSystem.current() != OperatingSystem.LINUX) {
            return Optional.empty();
        }
        try {
            return Optional.of(new String(Files.readAllBytes(ROOT.resolve(name)), StandardCharsets.ISO_8859_1));
        } catch (IOException missing) {
            return Optional.empty();
        }
    }

    /** Returns the whole command line of this process, with one character for each byte. */
    public static List<String> commandLine() {
        return readStrings("self/cmdline");
    }

    /** Returns the environment of this process as {@code NAME=VALUE}, with one character for each byte. */
    public static List<String> environment() {
        return readStrings("self/environ");
    }

    /** Each string ends with a zero byte, so the last part is not a string. */
    private static List<String> readStrings(String name) {
        List<String> parts = List.of(read(name).orElse("").split("\0", -1));
        return parts.subList(0, parts.size() - 1);
    }

    /** Returns how many times longer the calling thread has waited for a processor than it has run. */
    public static long waitRatioOfThread() {
        String[] nanos = read("thread-self/schedstat").orElse("1 0").split(" ", -1);
        return Long.parseLong(nanos[1]) / Math.max(1, Long.parseLong(nanos[0]));
    }

    /** Returns the name of the network interface that has the default route. */
    public static Optional<String> defaultInterface() {
        return read("net/route")
                .orElse("")
                .lines()
                .map(line -> line.strip().split("\\s+", -1))
                .filter(columns -> columns.length > 1 && columns[1].equals(DEFAULT_DESTINATION))
                .map(columns -> columns[0])
                .findFirst();
    }
}
