package dev.pharos.haproxy.runtime;

import dev.pharos.haproxy.config.ServerChange;
import dev.pharos.haproxy.config.ServerLine;
import dev.pharos.haproxy.runtime.DrainingServer.AfterDrain;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Drains removed servers, and deletes them when they are idle. Sessions that last longer than the drain time are
 * closed. Guarded by its owner, which passes the time in.
 */
final class ServerDrainer {
    private static final Logger LOG = System.getLogger(ServerDrainer.class.getName());

    /** Idle connections also prevent a deletion, and HAProxy closes them gradually. */
    private static final long TIMEOUT_AFTER_CUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Each deletion stops all threads of HAProxy for a moment, even if it fails. */
    private static final int MAX_AT_ONCE = 200;

    private final HaproxyWorker worker;
    private final long drainNanos;
    private final Map<String, DrainingServer> going = new LinkedHashMap<>();

    ServerDrainer(HaproxyWorker worker, Duration drainTime) {
        this.worker = worker;
        this.drainNanos = drainTime.toNanos();
    }

    /** Starts to drain a server that is already in maintenance. */
    void begin(String server, ServerLine line, AfterDrain drain, long now) {
        going.put(server, new DrainingServer(server, line, drain, now));
    }

    /** Turns the addition of a server that is still draining into a change, because HAProxy still has it. */
    ServerChange amend(ServerChange change) {
        DrainingServer drainingServer = going.get(change.server());
        return drainingServer == null || change.before().isPresent()
                ? change
                : new ServerChange(
                        change.backend(), Optional.of(drainingServer.line().disabled()), change.after());
    }

    /** Stops draining a server that is used again. */
    void stop(String server) {
        going.remove(server);
    }

    /** Forgets all servers. The new process doesn't have them after a reload. */
    void clear() {
        going.clear();
    }

    /** Deletes idle servers, and closes the sessions of those whose drain time is over. */
    void checkDrained(long now) throws IOException {
        List<DrainingServer> due = going.values().stream()
                .filter(drainingServer -> drainingServer.isDue(now))
                .limit(MAX_AT_ONCE)
                .toList();
        List<DrainingServer> late = due.stream()
                .filter(drainingServer -> drainingServer.isOlderThan(drainNanos, now))
                .toList();
        sendToEach(late, ServerCommands::cutOff);
        late.stream()
                .filter(drainingServer -> drainingServer.drain() == AfterDrain.KEPT)
                .forEach(drainingServer -> going.remove(drainingServer.server()));

        List<DrainingServer> idle = due.stream()
                .filter(drainingServer -> drainingServer.drain() == AfterDrain.DELETED)
                .toList();
        List<String> answers = sendToEach(idle, ServerCommands::delete);
        due.forEach(drainingServer -> drainingServer.postponeCheck(now));
        for (int each = 0; each < idle.size(); each++) {
            handleDeleteResponse(idle.get(each), answers.get(each), now);
        }
    }

    private List<String> sendToEach(List<DrainingServer> departures, Function<String, RuntimeCommand> command)
            throws IOException {
        return worker.ask(departures.stream()
                .map(drainingServer -> command.apply(drainingServer.server()))
                .toList());
    }

    private void handleDeleteResponse(DrainingServer drainingServer, String answer, long now) {
        if (answer.contains("Server deleted") || answer.contains("No such server")) {
            going.remove(drainingServer.server());
        } else if (drainingServer.isOlderThan(drainNanos + TIMEOUT_AFTER_CUT_NANOS, now)) {
            LOG.log(
                    Level.WARNING,
                    "{0} stays in maintenance until the next reload: {1}",
                    drainingServer.server(),
                    answer);
            going.remove(drainingServer.server());
        }
    }
}
