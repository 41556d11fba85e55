package dev.pharos.haproxy.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Compares the servers of a backend. Their order doesn't matter, and unchanged lines aren't parsed. */
final class ServerListDiff {
    private ServerListDiff() {}

    static List<ServerChange> changes(BackendSection before, BackendSection after) {
        Set<String> gone = new LinkedHashSet<>(before.serverLines());
        List<String> come = new ArrayList<>();
        for (String line : after.serverLines()) {
            if (!gone.remove(line)) {
                come.add(line);
            }
        }
        Map<String, ServerLine> old = new LinkedHashMap<>();
        before.read(List.copyOf(gone)).forEach(server -> old.put(server.name(), server));
        List<ServerChange> changes = new ArrayList<>();
        for (ServerLine server : after.read(come)) {
            Optional<ServerLine> same = Optional.ofNullable(old.remove(server.name()));
            if (!same.equals(Optional.of(server))) {
                changes.add(new ServerChange(after, same, Optional.of(server)));
            }
        }
        old.values().forEach(server -> changes.add(new ServerChange(after, Optional.of(server), Optional.empty())));
        return changes;
    }
}
