package dev.pharos.testkit.process;

import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Sends POSIX signals. Unlike {@link Process#destroy}, this leaves the streams of the process open. */
public final class Signals {
    private Signals() {}

    /**
     * Sends a signal such as {@code STOP}, {@code CONT} or {@code TERM}.
     *
     * @throws IllegalStateException if that fails, for example because the process has ended
     */
    public static void send(String signal, Process process) {
        send(signal, process.pid());
    }

    /** Sends a signal to the process with this id. A shell does it, because minimal systems lack {@code /bin/kill}. */
    public static void send(String signal, long pid) {
        Prerequisites.linux("signals");
        try {
            Process kill = new ProcessBuilder("/bin/sh", "-c", "kill -" + signal + " " + pid).start();
            if (kill.onExit().join().exitValue() != 0) {
                throw new IllegalStateException("could not send SIG" + signal + " to process " + pid);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
