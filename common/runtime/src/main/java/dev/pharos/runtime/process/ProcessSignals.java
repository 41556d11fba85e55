package dev.pharos.runtime.process;

import java.io.IOException;

/** Sends POSIX signals to other processes. Java itself can only send the signals that end a process. */
public final class ProcessSignals {
    private ProcessSignals() {}

    /** Sends a signal such as {@code USR1}. Returns false if that fails, for example because the process has ended. */
    public static boolean send(String signal, long pid) throws IOException, InterruptedException {
        // A minimal system has kill only as a command of the shell.
        Process kill = new ProcessBuilder("/bin/sh", "-c", "kill -s " + signal + " " + pid).start();
        return kill.waitFor() == 0;
    }
}
