package dev.pharos.haproxy.runtime;

import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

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

    /** Reloads with a command, such as {@code systemctl reload haproxy}. Its exit code shows a failure. */
    static Reloader withCommand(List<String> command) {
        return new CommandReloader(List.copyOf(command));
    }

    /**
     * Reloads HAProxy through the master's socket. Up to 2.6 the master doesn't respond but restarts itself; newer
     * versions answer when the reload has finished. Both count their reloads and failures, which shows when it has
     * finished and whether it succeeded.
     */
    record MasterReloader(ControlSocket master) implements Reloader {
        private static final String FAILED = "Success=0";
        private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

        @Override
        public long reload(HaproxyWorker worker, Duration timeout) throws IOException, InterruptedException {
            PollTimer timer = new PollTimer(timeout);
            ProcessList before = listWhenUp(timer);
            String answer = askForReload(timeout);
            if (answer.contains(FAILED)) {
                throw new IOException("HAProxy rejected the configuration: " + alerts(answer));
            }
            ProcessList now = before;
            while (now.reloads() == before.reloads() || !isSettled(before, now)) {
                timer.pause("the HAProxy master did not reload within " + timeout.toSeconds() + " seconds");
                now = pollProcesses(now, timer);
            }
            return now.workers().get(0);
        }

        /**
         * A master that restarts itself may close the connection. That means that a reload is in progress, even if
         * another request has caused it.
         */
        private String askForReload(Duration timeout) throws IOException {
            try {
                return master.ask("reload", timeout);
            } catch (SocketException failure) {
                return "";
            }
        }

        /** A reload that another process has requested resets the connections of the master. */
        private ProcessList listWhenUp(PollTimer timer) throws IOException, InterruptedException {
            while (true) {
                try {
                    return list();
                } catch (SocketException reset) {
                    timer.pause("the HAProxy master keeps closing the connection: " + reset.getMessage());
                }
            }
        }

        private ProcessList pollProcesses(ProcessList last, PollTimer timer) throws IOException {
            try {
                return list();
            } catch (IOException failure) {
                timer.orThrow(failure);
                return last;
            }
        }

        private static boolean isSettled(ProcessList before, ProcessList now) throws IOException {
            if (now.failed() > 0) {
                throw new IOException(
                        "HAProxy rejected the configuration and continues with the previous one; see its log");
            }
            // After a failed reload, newer versions list the active process among the old workers.
            return !now.workers().isEmpty()
                    && !before.workers().contains(now.workers().get(0))
                    && !before.leaving().contains(now.workers().get(0));
        }

        private ProcessList list() throws IOException {
            return ProcessList.parse(master.ask("show proc", RESPONSE_TIMEOUT));
        }

        private static String alerts(String answer) {
            return answer.lines()
                    .filter(line -> line.contains("[ALERT]"))
                    .findFirst()
                    .orElse("see its log");
        }
    }

    /**
     * Reloads HAProxy with an external command. The command may return before the reload has finished. Success shows
     * only in the process id, which changes; a failure shows only as a timeout.
     */
    record CommandReloader(List<String> command) implements Reloader {

        @Override
        public long reload(HaproxyWorker worker, Duration timeout) throws IOException, InterruptedException {
            long before = process(worker);
            PollTimer timer = new PollTimer(timeout);
            run(timeout);
            while (true) {
                try {
                    long now = process(worker);
                    if (now != before) {
                        return now;
                    }
                } catch (IOException failure) {
                    timer.orThrow(failure);
                }
                timer.pause("no new HAProxy process started within " + timeout.toSeconds() + " seconds; see its log");
            }
        }

        private static long process(HaproxyWorker worker) throws IOException {
            return HaproxyVersion.process(worker.ask("show info"));
        }

        private void run(Duration timeout) throws IOException, InterruptedException {
            Path output = Files.createTempFile("reload", ".txt");
            try {
                Process process = new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
                if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                    process.destroyForcibly();
                    throw new IOException(command + " timed out after " + timeout.toSeconds() + " seconds");
                }
                if (process.exitValue() != 0) {
                    String text = new String(Files.readAllBytes(output), StandardCharsets.UTF_8).strip();
                    throw new IOException(command + " failed with exit code " + process.exitValue() + ": " + text);
                }
            } finally {
                Files.deleteIfExists(output);
            }
        }
    }
}
