package dev.pharos.server.observation.metrics;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A metric that etcd's dashboards, alerts and tools rely on, or one of our own: one line of {@code contract.tsv}. */
record MetricContract(String name, String type, Set<String> labels, boolean atStart, String bounds) {
    static Map<String, MetricContract> byName() {
        try (InputStream table = MetricContract.class.getResourceAsStream("/metrics/contract.tsv");
                BufferedReader lines = new BufferedReader(new InputStreamReader(table, StandardCharsets.UTF_8))) {
            return lines.lines()
                    .skip(1)
                    .map(MetricContract::line)
                    .collect(Collectors.toMap(MetricContract::name, Function.identity(), (a, b) -> a, TreeMap::new));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static MetricContract line(String line) {
        String[] cells = line.split("\t", -1);
        Set<String> labels = cells[2].isEmpty() ? Set.of() : new TreeSet<>(Set.of(cells[2].split(",")));
        return new MetricContract(cells[0], cells[1], labels, cells[3].equals("yes"), cells[4]);
    }
}
