package dev.pharos.testkit.process;

import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;

/**
 * Changes the wall clock of a process with libfaketime, which intercepts the calls of the C library. Monotonic clocks
 * stay correct, as they do when an administrator sets the clock.
 *
 * @param file contains the current offset
 */
public record FakeClock(Path file) {
    public static final String CORRECT = "+0";

    /** Offsets of three seconds, an hour and 400 days. */
    public static final List<String> JUMPS = List.of("+3", "-3", "+3600", "-3600", "+34560000", "-34560000");

    private static final Path LIBRARY = Path.of("/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1");

    /** Resets the clock, and returns the environment variables of a process that uses it. */
    public Map<String, String> install() {
        Prerequisites.require(Files.isReadable(LIBRARY), "the package faketime");
        set(CORRECT);
        return Map.of(
                "LD_PRELOAD", LIBRARY.toString(),
                "FAKETIME_TIMESTAMP_FILE", file.toString(),
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                // Otherwise all timed waits in Java return immediately, and the threads spin.
                "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                "FAKETIME_CACHE_DURATION", "1");
    }

    /** Sets the offset, which takes effect within a second. The process never reads a partially written file. */
    public void set(String seconds) {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.writeString(next, seconds + "\n");
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
