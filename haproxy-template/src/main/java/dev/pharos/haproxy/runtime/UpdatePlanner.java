package dev.pharos.haproxy.runtime;

import dev.pharos.haproxy.config.ServerChange;
import dev.pharos.haproxy.config.ServerLine;
import dev.pharos.haproxy.runtime.UpdatePlan.ServerUpdate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Finds the commands for a change of servers, or the reasons why it needs a reload. Does no I/O.
 *
 * @param serverWords the options that HAProxy accepts for dynamic servers; empty if it doesn't support those
 */
record UpdatePlanner(Set<String> serverWords) {
    /**
     * Each addition or deletion of a server stops all threads of HAProxy for a moment. A reload is better for more than
     * this.
     */
    private static final int MAX_STEPS = 2_000;

    /** Words that need no quoting, so that they mean the same in a command and in the configuration. */
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_.:,/@%+=()\\[\\]{}*!?&^|~-]+");

    /** Options that a command can change for an existing server. */
    private static final Set<String> CHANGEABLE = Set.of("weight", "disabled", "maxconn");

    /**
     * Options that control how errors of a server are detected. They can't be changed for an existing server, and
     * aren't worth a reload: new servers have them at once, others after the next reload.
     */
    private static final Set<String> POSTPONED = Set.of("fastinter", "observe", "error-limit", "on-error");

    private static final int MAX_REASONS = 5;

    UpdatePlan plan(String wanted, List<ServerChange> changes) {
        List<ServerUpdate> steps = new ArrayList<>();
        Set<String> reasons = new LinkedHashSet<>();
        if (changes.size() > MAX_STEPS) {
            reasons.add(changes.size() + " servers change at once");
        }
        for (ServerChange change : changes) {
            Optional<String> obstacle = obstacle(change);
            if (obstacle.isPresent()) {
                reasons.add(obstacle.get());
            } else if (reasons.isEmpty() && !commands(change).isEmpty()) {
                steps.add(new ServerUpdate(change, commands(change)));
            }
            if (reasons.size() == MAX_REASONS) {
                break;
            }
        }
        return new UpdatePlan(wanted, reasons.isEmpty() ? steps : List.of(), List.copyOf(reasons));
    }

    /** Returns why HAProxy can't apply this change at runtime; empty if it can. */
    private Optional<String> obstacle(ServerChange change) {
        if (change.before().isPresent() && change.after().isPresent()) {
            return changeObstacle(change, change.before().get(), change.after().get());
        }
        if (serverWords.isEmpty()) {
            return Optional.of("this HAProxy cannot add or remove servers at runtime: " + change);
        }
        return change.after().flatMap(server -> additionObstacle(change, server));
    }

    private Optional<String> additionObstacle(ServerChange change, ServerLine server) {
        if (!change.backend().isOpen()) {
            return Optional.of("backend " + change.backend().name() + " cannot add servers at runtime because of `"
                    + change.backend().balance() + "`");
        }
        if (!server.address().isLiteral()) {
            return Optional.of(change.server() + " has an address that must be resolved: " + server.address());
        }
        Set<String> foreign = new TreeSet<>(server.options().words());
        foreign.removeAll(ServerCommands.NEEDLESS);
        foreign.removeAll(serverWords);
        if (!foreign.isEmpty()) {
            return Optional.of(change.server()
                    + " has options that HAProxy does not support for servers added at runtime: " + foreign);
        }
        return unsupportedWord(change, ServerCommands.add(change.server(), server));
    }

    private static Optional<String> changeObstacle(ServerChange change, ServerLine before, ServerLine after) {
        Set<String> fixed = new TreeSet<>(before.options().differing(after.options()));
        fixed.removeAll(CHANGEABLE);
        fixed.removeAll(POSTPONED);
        if (!fixed.isEmpty()) {
            return Optional.of(change.server() + " changes options that cannot be changed at runtime: " + fixed);
        }
        boolean moves = !before.address().equals(after.address());
        if (moves && !(before.address().isLiteral() && after.address().isLiteral())) {
            return Optional.of(change.server() + " moved from " + before.address() + " to " + after.address());
        }
        if (!before.weight().equals(after.weight()) && !change.backend().isOpen()) {
            return Optional.of("backend " + change.backend().name() + " cannot change weights at runtime because of `"
                    + change.backend().balance() + "`");
        }
        return unsupportedWord(change, ServerCommands.change(change.server(), before, after));
    }

    private static Optional<String> unsupportedWord(ServerChange change, List<RuntimeCommand> commands) {
        return commands.stream()
                .flatMap(command -> Pattern.compile(" ").splitAsStream(command.text()))
                .filter(word -> !PLAIN.matcher(word).matches())
                .findFirst()
                .map(word -> change.server() + " has a value that cannot be used in a runtime command: `" + word + "`");
    }

    private static List<RuntimeCommand> commands(ServerChange change) {
        if (change.after().isEmpty()) {
            return List.of(ServerCommands.maintenance(change.server()));
        }
        ServerLine after = change.after().get();
        return change.before()
                .map(before -> ServerCommands.change(change.server(), before, after))
                .orElseGet(() -> ServerCommands.add(change.server(), after));
    }
}
