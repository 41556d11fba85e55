package dev.pharos.haproxy.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A way to make HAProxy reload its configuration file. Listening sockets stay open: the old process hands them over and
 * finishes its sessions. If HAProxy rejects the new configuration, the old process continues with the old one.
 */
public interface Reloader {
    /**
     * Reloads HAProxy, and waits until a process serves with the new configuration. Returns its process id.
     *
     * @param worker the connection to ask for the id of the current process
     * @throws IOException with the reason if the old process continues, or if the result isn't known before the timeout
     */
    long reload(HaproxyWorker worker, Duration timeout) throws IOException, InterruptedException;

    /**
     * Reloads through the master's socket. This is the most reliable way, because it reports whether the reload
     * succeeded.
     */
    static Reloader throughMaster(ControlSocket master) {
        return new MasterReloader(master);
    }

    /** Reloads with a signal to the master whose process id is in this file. */
    static Reloader withSignal(Path pidFile) {
        return new CommandReloader(() -> List.of("kill", "-USR2", CommandReloader.processIn(pidFile)));
    }

    /** Reloads with a command, such as {@code systemctl reload haproxy}. Its exit code shows a failure. */
    static Reloader withCommand(List<String> command) {
        List<String> words = List.copyOf(command);
        return new CommandReloader(() -> words);
    }
}
