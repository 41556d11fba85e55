package dev.pharos.haproxy.config;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Compares the lists of sections of two configurations. */
final class SectionListDiff {
    private SectionListDiff() {}

    static List<String> difference(List<ConfigSection> before, List<ConfigSection> after) {
        List<String> differences = new ArrayList<>();
        if (headers(before).equals(headers(after))) {
            return differences;
        }
        Set<String> old = labels(before);
        Set<String> now = labels(after);
        now.stream().filter(label -> !old.contains(label)).forEach(label -> differences.add(label + " is new"));
        old.stream().filter(label -> !now.contains(label)).forEach(label -> differences.add(label + " is gone"));
        if (differences.isEmpty()) {
            differences.add("the sections stand in another order, or one names other defaults");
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
}
