package dev.pharos.incidents;

import com.google.common.collect.Lists;
import dev.pharos.incidents.Caller.Route;
import dev.pharos.incidents.IncidentRun.Cost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;

/** Runs the incidents and prints their costs as a Markdown table. See testing/benchmarks/README.md for the options. */
public final class IncidentsMain {
    private IncidentsMain() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Map<String, String> options = new TreeMap<>(Map.of(
                "--instances",
                "4",
                "--rate",
                "40",
                "--runs",
                "3",
                "--parallel",
                "4",
                "--only",
                ".*",
                "--consul",
                "consul"));
        for (int i = 0; i < arguments.length; i += 2) {
            if (i + 1 == arguments.length || options.replace(arguments[i], arguments[i + 1]) == null) {
                throw new IllegalArgumentException("cannot use " + arguments[i] + "; the options are " + options);
            }
        }
        UnaryOperator<String> text = name -> Objects.requireNonNull(options.get(name));
        ToIntFunction<String> number = name -> Integer.parseInt(text.apply(name));
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly)));
        Path directory = Files.createTempDirectory("incidents");
        System.err.println("The logs are in " + directory);
        IncidentRun incidents = new IncidentRun(directory, text.apply("--consul"));
        List<Cost> costs = new ArrayList<>();
        for (List<Incident> batch :
                batches(text.apply("--only"), number.applyAsInt("--runs"), number.applyAsInt("--parallel"))) {
            List<Cost> latest = incidents.run(batch, number.applyAsInt("--instances"), number.applyAsInt("--rate"));
            System.err.print(rows(latest));
            costs.addAll(latest);
        }
        System.out.println(
                "| Incident | JDK client | gRPC | Spring | HAProxy | Spring with Consul |\n|---|---|---|---|---|---|");
        System.out.print(rows(costs));
    }

    private static List<List<Incident>> batches(String only, int runs, int parallel) {
        List<Incident> all = Collections.nCopies(runs, Incident.values()).stream()
                .flatMap(Arrays::stream)
                .filter(incident -> incident.name().matches(only))
                .toList();
        List<List<Incident>> batches = new ArrayList<>(Lists.partition(
                all.stream().filter(incident -> !incident.needsOutage()).toList(), parallel));
        all.stream().filter(Incident::needsOutage).sorted().forEach(incident -> batches.add(List.of(incident)));
        return batches;
    }

    private static String rows(List<Cost> costs) {
        StringBuilder rows = new StringBuilder();
        for (Incident incident :
                costs.stream().map(Cost::incident).distinct().sorted().toList()) {
            rows.append("| ").append(incident.description);
            for (Route route : Route.values()) {
                rows.append(" | ")
                        .append(cell(costs.stream()
                                .filter(cost -> cost.incident() == incident && cost.route() == route)
                                .toList()));
            }
            rows.append(" |\n");
        }
        return rows.toString();
    }

    /**
     * Shows the median run as failed/slow calls. For reused ports, it adds the worst number of late misrouted calls.
     */
    private static String cell(List<Cost> runs) {
        Cost median = runs.stream()
                .sorted(Comparator.comparingInt(cost -> cost.failed() + cost.slow()))
                .toList()
                .get(runs.size() / 2);
        String counts = median.failed() + (median.slow() > 0 ? "/" + median.slow() : "");
        return median.incident().name().endsWith("REUSED")
                ? counts + " (" + runs.stream().mapToInt(Cost::misrouted).max().orElseThrow() + ")"
                : counts;
    }
}
