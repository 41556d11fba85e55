package dev.pharos.haproxy.runtime;

import dev.pharos.haproxy.config.BackendSection;
import dev.pharos.haproxy.config.ServerLine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Compares the servers of a running HAProxy with those of a configuration. The health of a server is not a difference.
 */
final class DriftDetector {
    private final Map<String, ServerState> states = new HashMap<>();

    DriftDetector(List<ServerState> states) {
        states.forEach(state -> this.states.put(state.server(), state));
    }

    /** Returns all differences: first the servers of the configuration, in its order, then the unexpected ones. */
    List<String> differences(List<BackendSection> backends) {
        List<String> differences = new ArrayList<>();
        Map<String, ServerState> left = new HashMap<>(states);
        for (BackendSection backend : backends) {
            for (ServerLine server : backend.servers()) {
                String name = backend.name() + "/" + server.name();
                left.remove(name);
                if (backend.isPlain()) {
                    difference(name, server).ifPresent(differences::add);
                }
            }
            left.values()
                    .removeIf(state -> state.backend().equals(backend.name())
                            && (!backend.isPlain() || backend.makes(state.name())));
        }
        left.keySet().stream()
                .sorted()
                .map(this::surplus)
                .flatMap(Optional::stream)
                .forEach(differences::add);
        return differences;
    }

    /**
     * Describes a server that isn't in the configuration. Servers in maintenance are ignored: they get no requests, and
     * disappear with the next reload at the latest. So are HAProxy's internal servers, whose names start with
     * {@code <}.
     */
    Optional<String> surplus(String server) {
        return Optional.ofNullable(states.get(server))
                .filter(state -> !state.isInMaintenance() && !server.startsWith("<"))
                .map(state -> server + " is there and should not be");
    }

    Optional<String> difference(String name, ServerLine wanted) {
        ServerState state = states.get(name);
        if (state == null) {
            return Optional.of(name + " is missing");
        }
        if (wanted.address().isLiteral()
                && !state.isAt(wanted.address().host(), wanted.address().port())) {
            return Optional.of(
                    name + " is at " + state.address() + ":" + state.port() + " instead of " + wanted.address());
        }
        // An agent on the server's host may change its weight and state.
        return wanted.options().has("agent-check") ? Optional.empty() : stateDifference(name, wanted, state);
    }

    private static Optional<String> stateDifference(String name, ServerLine wanted, ServerState state) {
        if (state.isInMaintenance() != wanted.isDisabled()) {
            return Optional.of(name + (wanted.isDisabled() ? " is not" : " is") + " in maintenance");
        }
        if (state.isDrained() && !wanted.weight().equals("0") && !wanted.isDisabled()) {
            return Optional.of(name + " is drained");
        }
        return state.weight().equals(wanted.weight())
                ? Optional.empty()
                : Optional.of(name + " has the weight " + state.weight() + " instead of " + wanted.weight());
    }
}
