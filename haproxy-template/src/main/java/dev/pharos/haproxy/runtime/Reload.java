package dev.pharos.haproxy.runtime;

import dev.pharos.haproxy.config.HaproxyConfig;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** One reload: it passes on which servers are down, reloads HAProxy, and reads the servers of the new process. */
public final class Reload {
    private static final Logger LOG = System.getLogger(Reload.class.getName());
    private static final Duration HAND_OVER = Duration.ofSeconds(10);
    private static final List<RuntimeCommand> STATUS_COMMANDS =
            List.of(RuntimeCommand.ask("show info"), RuntimeCommand.ask("show servers state"));

    private final HaproxyWorker worker;
    private final Reloader reloader;
    private final Duration timeout;

    public Reload(HaproxyWorker worker, Reloader reloader, Duration timeout) {
        this.worker = worker;
        this.reloader = reloader;
        this.timeout = timeout;
    }

    /**
     * Reloads HAProxy, and returns the servers of the new process. Blocks until it answers.
     *
     * @param wanted the configuration that is on disk
     * @throws IOException with the reason, if the old process continues or no process runs
     */
    public List<ServerState> run(HaproxyConfig wanted) throws IOException, InterruptedException {
        Optional<ServerStateFile> stateFile = ServerStateFile.of(wanted);
        stateFile.ifPresent(file -> saveServerState(file, wanted));
        try {
            return statesOf(reloader.reload(worker, timeout));
        } finally {
            stateFile.ifPresent(Reload::forget);
        }
    }

    /** The old process may still answer for a moment. */
    private List<ServerState> statesOf(long process) throws IOException, InterruptedException {
        PollTimer timer = new PollTimer(HAND_OVER);
        while (true) {
            List<String> answers = worker.ask(STATUS_COMMANDS);
            if (HaproxyVersion.process(answers.get(0)) == process) {
                return ServerStateParser.parse(answers.get(1));
            }
            timer.pause("the new process of HAProxy takes no commands");
        }
    }

    /**
     * A failure doesn't prevent the reload: without the file, dead servers only get requests until their first health
     * check.
     */
    private void saveServerState(ServerStateFile file, HaproxyConfig wanted) {
        try {
            file.write(
                    wanted, ServerStateParser.parse(worker.ask(STATUS_COMMANDS).get(1)));
        } catch (IOException unwritten) {
            LOG.log(
                    Level.WARNING,
                    "HAProxy reloads without knowing which servers are dead: {0}",
                    unwritten.getMessage());
        }
    }

    private static void forget(ServerStateFile file) {
        try {
            file.clear();
        } catch (IOException unwritten) {
            LOG.log(
                    Level.WARNING,
                    "the file of server states is out of date and stays so: {0}",
                    unwritten.getMessage());
        }
    }
}
