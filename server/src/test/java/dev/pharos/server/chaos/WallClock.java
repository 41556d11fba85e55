package dev.pharos.server.chaos;

import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/**
 * Changes the wall clock of a process with libfaketime, which intercepts the calls of the C library. Monotonic clocks
 * stay correct, as they do when an administrator sets the clock.
 */
final class WallClock {
    static final String RIGHT = "+0";
    static final List<String> JUMPS = List.of("+3", "-3", "+3600", "-3600", "+34560000", "-34560000");

    private static final Path LIBRARY = Path.of("/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1");

    private WallClock() {}

    /** Returns settings for a process whose clock can be changed. */
    static ServerSettings under(ServerSettings setting) {
        Prerequisites.require(Files.isReadable(LIBRARY), "the package faketime");
        set(setting, RIGHT);
        return setting.environment("LD_PRELOAD", LIBRARY.toString())
                .environment("FAKETIME_TIMESTAMP_FILE", offset(setting).toString())
                .environment("FAKETIME_DONT_FAKE_MONOTONIC", "1")
                // Otherwise all timed waits in Java return immediately, and the threads spin.
                .environment("FAKETIME_FORCE_MONOTONIC_FIX", "0")
                .environment("FAKETIME_CACHE_DURATION", "1");
    }

    private static Path offset(ServerSettings setting) {
        return setting.folder().resolve("clock");
    }

    /**
     * Sets the offset of the clock, which takes effect within a second. The file is replaced atomically, so that the
     * process never reads a partial one.
     */
    static void set(ServerSettings setting, String seconds) {
        Path file = offset(setting);
        Path aside = file.resolveSibling("clock.new");
        try {
            Files.writeString(aside, seconds + "\n");
            Files.move(aside, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
