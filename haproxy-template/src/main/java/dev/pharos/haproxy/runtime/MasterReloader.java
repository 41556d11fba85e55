package dev.pharos.haproxy.runtime;

import java.io.IOException;
import java.net.SocketException;
import java.time.Duration;

/**
 * Reloads HAProxy through the master's socket. Up to 2.6 the master doesn't answer but restarts itself; newer versions
 * answer when the reload has finished. Both count their reloads and failures, which shows when it has finished and
 * whether it succeeded.
 */
final class MasterReloader implements Reloader {
    private static final String FAILED = "Success=0";
    private static final Duration ANSWER = Duration.ofSeconds(5);

    private final ControlSocket master;

    MasterReloader(ControlSocket master) {
        this.master = master;
    }

    @Override
    public long reload(HaproxyWorker worker, Duration timeout) throws IOException, InterruptedException {
        PollTimer timer = new PollTimer(timeout);
        ProcessList before = listWhenUp(timer);
        String answer = askForReload(timeout);
        if (answer.contains(FAILED)) {
            throw new IOException("HAProxy refused the configuration: " + alerts(answer));
        }
        ProcessList now = before;
        while (now.reloads() == before.reloads() || !isSettled(before, now)) {
            timer.pause("the master of HAProxy did not reload within " + timeout);
            now = pollProcesses(now, timer);
        }
        return now.workers().get(0);
    }

    /**
     * A master that restarts itself may close the connection. That means that a reload is in progress, even if another
     * request has caused it.
     */
    private String askForReload(Duration timeout) throws IOException {
        try {
            return master.ask("reload", timeout);
        } catch (SocketException failure) {
            return "";
        }
    }

    /** A reload that somebody else has requested resets the connections of the master. */
    private ProcessList listWhenUp(PollTimer timer) throws IOException, InterruptedException {
        while (true) {
            try {
                return list();
            } catch (SocketException reset) {
                timer.pause("the master of HAProxy keeps closing the connection: " + reset.getMessage());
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
            throw new IOException("HAProxy refused the configuration and goes on with the old one; its log says why");
        }
        // After a failed reload, newer versions list the active process among the old workers.
        return !now.workers().isEmpty()
                && !before.workers().contains(now.workers().get(0))
                && !before.leaving().contains(now.workers().get(0));
    }

    private ProcessList list() throws IOException {
        return ProcessList.parse(master.ask("show proc", ANSWER));
    }

    private static String alerts(String answer) {
        return answer.lines()
                .filter(line -> line.contains("[ALERT]"))
                .findFirst()
                .orElse("its log says why");
    }
}
