package dev.pharos.runtime.process;

import java.io.IOException;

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
}
