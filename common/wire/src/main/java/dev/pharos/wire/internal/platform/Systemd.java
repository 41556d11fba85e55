package dev.pharos.wire.internal.platform;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/**
 * Notifies systemd through {@code systemd-notify}, so a unit with {@code Type=notify} needs {@code NotifyAccess=all}.
 */
public final class Systemd {
    private Systemd() {}

    /** Reports that the process is ready, if systemd has started it. Doesn't wait, and only logs a failure. */
    public static void notifyReady() {
        if (System.getenv("NOTIFY_SOCKET") != null) {
            try {
                new ProcessBuilder("systemd-notify", "--ready").inheritIO().start();
            } catch (IOException failure) {
                System.getLogger(Systemd.class.getName())
                        .log(System.Logger.Level.WARNING, "cannot notify systemd of startup: " + failure.getMessage());
            }
        }
    }

    /** Sends a state such as {@code READY=1} to a socket, and waits briefly for the result. */
    public static void notifyAndWait(String state, String socket) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("systemd-notify", state).inheritIO();
        builder.environment().put("NOTIFY_SOCKET", socket);
        Process sender = builder.start();
        // The program also waits for a confirmation, which only a recent systemd sends.
        if (sender.waitFor(2, TimeUnit.SECONDS) && sender.exitValue() != 0) {
            throw new IOException("systemd-notify has ended with the status " + sender.exitValue());
        }
    }
}
