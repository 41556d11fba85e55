package dev.pharos.benchmarks.compare;

import dev.pharos.benchmarks.load.Options;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;

/**
 * Compares one Pharos member with etcd: {@code CompareMain --etcd PATH --pharos "COMMAND" --scale quick|full}. The
 * commands are split at spaces. Both get the same options, those of etcd. With {@code --baseline "COMMAND"} in place of
 * {@code --etcd}, it compares two builds of Pharos, and exits with 1 if the second one needs more processor time.
 */
public final class CompareMain {
    private static final List<String> NAMES = List.of(
            "etcd",
            "baseline",
            "pharos",
            "scale",
            "leases",
            "lease-seconds",
            "work",
            "only",
            "servers",
            "rounds",
            "out");
    /** Below the range of ephemeral ports: a connection that uses the port would keep the server from starting. */
    private static final int ETCD_PORT = 23790;

    private static final int PHAROS_PORT = 13790;

    private final PrintStream out;
    private final Options options;
    private final Scale scale;
    private final Results others = new Results();
    private final Results pharos = new Results();

    private CompareMain(PrintStream out, Options options) {
        this.out = out;
        this.options = options;
        this.scale = scaleOf(options);
    }

    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        try {
            if (!new CompareMain(out, readOptions(arguments)).run()) {
                System.exit(1);
            }
        } catch (IllegalArgumentException mistake) {
            out.println(mistake.getMessage());
            out.println("usage: --pharos COMMAND --etcd PROGRAM [--servers A|B|ABBA, A is etcd] [OPTION]...");
            out.println("       --pharos COMMAND --baseline COMMAND [--rounds NUMBER] [OPTION]...");
            out.println("options: --scale smoke|quick|full, --only LOAD,LOAD, --out FILE, --work FOLDER,");
            out.println("         --leases NUMBER, --lease-seconds SECONDS");
            System.exit(2);
        }
    }

    private static Options readOptions(String[] arguments) {
        Options options = Options.read(List.of(arguments), NAMES);
        if (!options.has("pharos")) {
            throw new IllegalArgumentException("--pharos is required");
        }
        if (options.has("baseline") ? options.has("etcd") || options.has("servers") : options.has("rounds")) {
            throw new IllegalArgumentException("--rounds requires --baseline, which excludes --etcd and --servers");
        }
        options.requireAmong("only", Loads.names());
        return options;
    }

    /** Returns false if a load has failed, or if there is a regression against the baseline. */
    private boolean run() throws IOException, InterruptedException, ExecutionException {
        Path work = Files.createDirectories(Path.of(options.text("work", "target/compare")));
        ServerKind ours = new ServerKind("Pharos", command(options.text("pharos", "")), PHAROS_PORT);
        if (!options.has("baseline")) {
            runInTurn(new ServerKind("etcd", command(options.text("etcd", "etcd")), ETCD_PORT), ours, work);
            publish(new Report(others, pharos).markdown());
            return !hasFailures();
        }
        runTogether(new ServerKind("baseline", command(options.text("baseline", "")), ETCD_PORT), ours, work);
        CpuRegressionReport report = new CpuRegressionReport(others, pharos);
        publish(report.markdown());
        return report.problems().isEmpty();
    }

    private boolean hasFailures() {
        return !others.failures().isEmpty() || !pharos.failures().isEmpty();
    }

    /** Gives each server the whole machine, as throughput and latency require. */
    private void runInTurn(ServerKind theirs, ServerKind ours, Path work) throws InterruptedException {
        String order = options.text("servers", scale.equals(Scale.FULL) ? "ABBA" : "AB");
        for (int i = 0; i < order.length(); i++) {
            boolean first = order.charAt(i) == 'A';
            visit(first ? theirs : ours, first ? others : pharos, work.resolve("visit-" + i), new Phaser(1));
        }
    }

    /**
     * Runs each load against both servers at the same time. On a shared host, the processor time of the same work
     * changes from one minute to the next by more than the differences that the comparison must find.
     */
    private void runTogether(ServerKind theirs, ServerKind ours, Path work)
            throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            for (int round = 1; round <= options.number("rounds", 5) && !hasFailures(); round++) {
                out.println("round " + round);
                Phaser barrier = new Phaser(2);
                Path folder = work.resolve("round-" + round);
                for (Future<?> visit : threads.invokeAll(List.of(
                        visitTask(theirs, others, folder, barrier), visitTask(ours, pharos, folder, barrier)))) {
                    visit.get();
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private Callable<Results> visitTask(ServerKind kind, Results results, Path folder, Phaser barrier) {
        return () -> {
            try {
                visit(kind, results, folder.resolve(kind.name()), barrier);
                return results;
            } finally {
                barrier.arriveAndDeregister();
            }
        };
    }

    private void publish(String table) throws IOException {
        out.println(table);
        if (options.has("out")) {
            Files.writeString(Path.of(options.text("out", "")), table);
        }
    }

    private static Scale scaleOf(Options options) {
        Scale scale = Scale.parse(options.text("scale", options.has("baseline") ? "full" : "quick"));
        return scale.withLeases((int) options.number("leases", scale.leases()), (int)
                options.number("lease-seconds", scale.leaseSeconds()));
    }

    private void visit(ServerKind kind, Results results, Path folder, Phaser barrier) throws InterruptedException {
        List<List<Load>> stores = new ArrayList<>(Loads.GROUPS);
        if (!options.has("only")) {
            stores.remove(Loads.TEN_MILLION);
        }
        for (int store = 0; store < stores.size(); store++) {
            List<Load> chosen = stores.get(store).stream()
                    .filter(load -> options.chooses("only", load.name()))
                    .toList();
            if (chosen.stream().anyMatch(load -> !load.name().equals("warm-up"))) {
                ComparisonPlan plan =
                        new ComparisonPlan(scale, chosen, barrier, line -> out.println(kind.name() + ": " + line));
                LoadRun.run(plan, kind, folder.resolve("store-" + store), results);
            }
        }
    }

    private static List<String> command(String text) {
        return List.of(text.trim().split("\\s+"));
    }
}
