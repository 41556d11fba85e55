package dev.pharos.haproxy.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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
        List<String> structure = compareSections(before.sections(), after.sections());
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
                compareLines(old.lines(), now.lines()).ifPresent(text -> elsewhere.add(now.label() + ": " + text));
            }
        }
        return new ConfigDiff(elsewhere, servers);
    }

    private static void compare(
            BackendSection old, BackendSection now, String label, List<String> elsewhere, List<ServerChange> servers) {
        compareLines(old.others(), now.others()).ifPresent(text -> elsewhere.add(label + ": " + text));
        List<ServerChange> changes = compareServers(old, now);
        if (!changes.isEmpty() && !now.isPlain()) {
            elsewhere.add(
                    label + ": a server changed in a section with conditions or with default-server after a server");
        }
        servers.addAll(changes);
    }

    public boolean isNone() {
        return elsewhere.isEmpty() && servers.isEmpty();
    }

    /** Compares the lists of sections of two configurations. */
    private static List<String> compareSections(List<ConfigSection> before, List<ConfigSection> after) {
        List<String> differences = new ArrayList<>();
        if (headers(before).equals(headers(after))) {
            return differences;
        }
        Set<String> old = labels(before);
        Set<String> now = labels(after);
        now.stream().filter(label -> !old.contains(label)).forEach(label -> differences.add(label + " is new"));
        old.stream().filter(label -> !now.contains(label)).forEach(label -> differences.add(label + " was removed"));
        if (differences.isEmpty()) {
            differences.add("the order of the sections changed, or a section refers to different defaults");
        }
        return differences;
    }

    private static List<List<String>> headers(List<ConfigSection> sections) {
        return sections.stream().map(ConfigSection::header).toList();
    }

    private static Set<String> labels(List<ConfigSection> sections) {
        Set<String> labels = new LinkedHashSet<>();
        sections.forEach(section -> labels.add(section.label()));
        return labels;
    }

    /** Describes the first difference between lines whose order matters; empty if there is none. */
    private static Optional<String> compareLines(List<String> before, List<String> after) {
        int common = Math.min(before.size(), after.size());
        int place = 0;
        while (place < common && haveSameTokens(before.get(place), after.get(place))) {
            place++;
        }
        if (place == before.size() && place == after.size()) {
            return Optional.empty();
        }
        if (after.size() > before.size()) {
            return Optional.of("`" + after.get(place) + "` is new");
        }
        if (after.size() < before.size()) {
            return Optional.of("`" + before.get(place) + "` was removed");
        }
        return Optional.of("`" + after.get(place) + "` replaces `" + before.get(place) + "`");
    }

    private static boolean haveSameTokens(String before, String after) {
        return before.equals(after) || LineTokenizer.of(before).equals(LineTokenizer.of(after));
    }

    /** Compares the servers of a backend. Their order doesn't matter, and unchanged lines aren't parsed. */
    private static List<ServerChange> compareServers(BackendSection before, BackendSection after) {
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
