package dev.pharos.server.chaos;

import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Injects disk faults into a process with libfiu, which intercepts the calls of the C library and needs no privileges.
 */
final class DiskFaults {
    private static final Path RUN = Path.of("/usr/bin/fiu-run");
    private static final Path CONTROL = Path.of("/usr/bin/fiu-ctrl");
    private static final String INPUT_OUTPUT_ERROR = "5";
    private static final String NO_SPACE = "28";
    private static final int TIMEOUT_SECONDS = 20;

    /** Faults that occur randomly. */
    static final List<String> RANDOM = List.of(
            "enable_random name=posix/io/sync/*,probability=0.02,failinfo=" + INPUT_OUTPUT_ERROR,
            "enable_random name=posix/io/rw/pwrite,probability=0.02,failinfo=" + INPUT_OUTPUT_ERROR,
            "enable_random name=posix/io/rw/pwrite,probability=0.02,failinfo=" + NO_SPACE,
            "enable_random name=posix/io/rw/pwrite/reduce,probability=0.2");

    static final String EVERY_SYNC = "enable name=posix/io/sync/*,failinfo=" + INPUT_OUTPUT_ERROR;
    static final String EVERY_WRITE_FOR_WANT_OF_SPACE = "enable name=posix/io/rw/pwrite,failinfo=" + NO_SPACE;

    /** Faults that each end a writing process sooner or later. */
    static final List<String> OF_INPUT_AND_OUTPUT = List.of(
            EVERY_SYNC,
            "enable_random name=posix/io/sync/*,probability=0.1,failinfo=" + INPUT_OUTPUT_ERROR,
            "enable_random name=posix/io/rw/pwrite,probability=0.1,failinfo=" + INPUT_OUTPUT_ERROR);

    private DiskFaults() {}

    /** Returns settings for a process into which faults can be injected later. */
    static ServerSettings under(ServerSettings setting) {
        Prerequisites.require(Files.isExecutable(RUN) && Files.isExecutable(CONTROL), "the package fiu-utils");
        return setting.withBefore(List.of(RUN.toString(), "-x", "-f", pipes(setting)));
    }

    /** Returns whether faults can be injected into a process with these settings. */
    static boolean canReach(ServerSettings setting) {
        return setting.command().contains(RUN.toString());
    }

    private static String pipes(ServerSettings setting) {
        return setting.folder().resolve("fiu").toString();
    }

    /** Enables a fault. It is active when this method returns. */
    static void enable(TestServerProcess server, String fault) {
        if (!tryEnable(server, fault)) {
            throw new AssertionError("the process does not hear of faults: " + server.describe());
        }
    }

    /** Enables a fault; returns false if the process has ended or is not listening yet. */
    static boolean tryEnable(TestServerProcess server, String fault) {
        try {
            Process control = new ProcessBuilder(
                            CONTROL.toString(), "-f", pipes(server.setting()), "-c", fault, Long.toString(server.pid()))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (control.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                return control.exitValue() == 0;
            }
            control.destroyForcibly();
            return false;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interruption);
        }
    }
}
