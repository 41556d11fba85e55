package dev.pharos.benchmarks.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Prints the results of both clusters: median, minimum and maximum. Owned by the main thread. */
public final class ComparisonTable {
    private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();
    private final Set<String> servers = new LinkedHashSet<>();

    public void add(String row, String server, double value) {
        servers.add(server);
        rows.computeIfAbsent(row, none -> new LinkedHashMap<>())
                .computeIfAbsent(server, none -> new ArrayList<>())
                .add(value);
    }

    public String markdown() {
        StringBuilder text = new StringBuilder(
                "| load | " + String.join(" | ", servers) + " |\n|---|" + "---|".repeat(servers.size()));
        rows.forEach((row, values) -> {
            text.append("\n| " + row + " |");
            servers.forEach(server -> text.append(" " + cell(values.getOrDefault(server, List.of())) + " |"));
        });
        return text + "\n";
    }

    private static String cell(List<Double> values) {
        if (values.isEmpty()) {
            return "";
        }
        List<Double> sorted = new ArrayList<>(values);
        Collections.sort(sorted);
        int middle = sorted.size() / 2;
        double median = sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
        String range = sorted.size() == 1
                ? ""
                : " (" + number(sorted.get(0)) + "-" + number(sorted.get(sorted.size() - 1)) + ")";
        return number(median) + range;
    }

    static String number(double value) {
        double size = Math.abs(value);
        if (size >= 1000) {
            return String.format(Locale.ROOT, "%,.0f", value);
        }
        return String.format(Locale.ROOT, size >= 100 ? "%.0f" : size >= 10 ? "%.1f" : "%.2f", value);
    }
}
