package dev.pharos.haproxy.runtime;

import dev.pharos.haproxy.config.ServerChange;
import dev.pharos.haproxy.runtime.DrainingServer.AfterDrain;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Changes servers of a running HAProxy with commands, and verifies the result. Guarded by its owner. */
final class PlanExecutor {
    /** For more backends than this, one query for all servers is cheaper than one for each backend. */
    private static final int MAX_BACKENDS = 20;

    private final HaproxyWorker worker;
    private final ServerDrainer drainer;

    PlanExecutor(HaproxyWorker worker, ServerDrainer drainer) {
        this.worker = worker;
        this.drainer = drainer;
    }

    /**
     * Executes the updates and verifies them. Returns why HAProxy has to reload instead; empty if everything succeeded.
     *
     * @throws IOException if HAProxy doesn't answer
     */
    Optional<String> carryOut(List<ServerUpdate> steps) throws IOException {
        // Servers are added before others are removed, so that a backend is never empty.
        List<RuntimeCommand> commands = Stream.concat(
                        steps.stream().filter(update -> !stopsNewSessions(update)),
                        steps.stream().filter(PlanExecutor::stopsNewSessions))
                .flatMap(update -> update.commands().stream())
                .toList();
        Optional<String> fault = worker.tell(commands);
        if (fault.isPresent()) {
            return fault;
        }
        long now = System.nanoTime();
        steps.forEach(update -> startDraining(update.change(), now));
        return difference(steps);
    }

    /** Returns whether the server gets no new sessions after this update. */
    private static boolean stopsNewSessions(ServerUpdate update) {
        return update.change()
                .after()
                .filter(server -> !server.isDisabled() && !server.weight().equals("0"))
                .isEmpty();
    }

    private void startDraining(ServerChange change, long now) {
        drainer.stop(change.server());
        change.before().filter(server -> !server.isDisabled()).ifPresent(before -> {
            if (change.after().isEmpty()) {
                drainer.begin(change.server(), before, AfterDrain.DELETED, now);
            } else if (change.after().get().isDisabled()) {
                drainer.begin(change.server(), before, AfterDrain.KEPT, now);
            }
        });
    }

    private Optional<String> difference(List<ServerUpdate> steps) throws IOException {
        DriftDetector detector = new DriftDetector(states(steps));
        return steps.stream()
                .map(ServerUpdate::change)
                .flatMap(change -> change
                        .after()
                        .map(wanted -> detector.difference(change.server(), wanted))
                        .orElseGet(() -> detector.surplus(change.server()))
                        .stream())
                .findFirst();
    }

    private List<ServerState> states(List<ServerUpdate> steps) throws IOException {
        List<RuntimeCommand> questions = steps.stream()
                .map(update -> update.change().backend().name())
                .distinct()
                .map(backend -> RuntimeCommand.ask("show servers state " + backend))
                .toList();
        boolean isAll = questions.size() > MAX_BACKENDS;
        List<ServerState> states = new ArrayList<>();
        for (String answer : worker.ask(isAll ? List.of(RuntimeCommand.ask("show servers state")) : questions)) {
            states.addAll(ServerStateParser.parse(answer));
        }
        return states;
    }
}
