package dev.pharos.haproxy.config;

import java.util.ArrayList;
import java.util.List;

/**
 * The difference between two configurations.
 *
 * @param elsewhere the differences outside of servers, one sentence for each section
 * @param servers the servers that differ; incomplete if there are other differences
 */
public record ConfigDiff(List<String> elsewhere, List<ServerChange> servers) {
    private static final ConfigDiff NONE = new ConfigDiff(List.of(), List.of());

    public ConfigDiff {
        elsewhere = List.copyOf(elsewhere);
        servers = List.copyOf(servers);
    }

    /** Compares two configurations. */
    public static ConfigDiff between(String before, String after) {
        return before.equals(after) ? NONE : between(HaproxyConfig.of(before), HaproxyConfig.of(after));
    }

    public static ConfigDiff between(HaproxyConfig before, HaproxyConfig after) {
        List<String> structure = SectionListDiff.difference(before.sections(), after.sections());
        if (!structure.isEmpty()) {
            return new ConfigDiff(structure, List.of());
        }
        List<String> elsewhere = new ArrayList<>();
        List<ServerChange> servers = new ArrayList<>();
        for (int place = 0; place < after.sections().size(); place++) {
            ConfigSection old = before.sections().get(place);
            ConfigSection now = after.sections().get(place);
            if (old.hasSameText(now)) {
                continue;
            }
            if (now.isProxy()) {
                compare(before.backend(place), after.backend(place), now.label(), elsewhere, servers);
            } else {
                OrderedLinesDiff.difference(old.lines(), now.lines())
                        .ifPresent(text -> elsewhere.add(now.label() + ": " + text));
            }
        }
        return new ConfigDiff(elsewhere, servers);
    }

    private static void compare(
            BackendSection old, BackendSection now, String label, List<String> elsewhere, List<ServerChange> servers) {
        OrderedLinesDiff.difference(old.others(), now.others()).ifPresent(text -> elsewhere.add(label + ": " + text));
        List<ServerChange> changes = ServerListDiff.changes(old, now);
        if (!changes.isEmpty() && !now.isPlain()) {
            elsewhere.add(
                    label + ": a server changed, and conditions or default-server lines stand between the servers");
        }
        servers.addAll(changes);
    }

    public boolean isNone() {
        return elsewhere.isEmpty() && servers.isEmpty();
    }
}
