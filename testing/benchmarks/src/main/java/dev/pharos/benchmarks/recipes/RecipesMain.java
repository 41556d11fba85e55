package dev.pharos.benchmarks.recipes;

import dev.pharos.benchmarks.cluster.ComparisonTable;
import dev.pharos.benchmarks.cluster.DelayedNetwork;
import dev.pharos.benchmarks.cluster.ProcessCluster;
import dev.pharos.benchmarks.load.LoadException;
import dev.pharos.benchmarks.load.Options;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.wire.internal.GoDuration;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Compares locks, queues, counters, discovery and failover with ZooKeeper's and Curator's. Each visit of a service has
 * fresh servers and a fresh JVM for the clients, because the first minute counts on both sides.
 */
public final class RecipesMain {
    private static final List<String> NAMES = List.of(
            "pharos",
            "members",
            "servers",
            "seconds",
            "rounds",
            "kills",
            "only",
            "work",
            "sync-delay",
            "network-delay",
            "visit");

    private static final Map<String, String> SERVERS =
            Map.of("A", "ZooKeeper", "B", "Pharos", "C", "Redis", "D", "Redis with syncs");

    /** Below the range of ephemeral ports. */
    private static final int FIRST_PORT = 13_900;

    private static final PrintStream OUT =
            new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);

    private RecipesMain() {}

    public static void main(String[] arguments) throws Exception {
        Options options;
        try {
            options = read(arguments);
        } catch (IllegalArgumentException wrong) {
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8)
                    .println(wrong.getMessage() + "; see testing/benchmarks/README.md");
            System.exit(2);
            return;
        }
        if (options.has("visit")) {
            visit(options);
            return;
        }
        ComparisonTable table = new ComparisonTable();
        for (String letter : options.text("servers", "AB").split("", -1)) {
            if (!letter.isEmpty()) {
                collect(
                        Objects.requireNonNull(SERVERS.get(letter), "--servers has the letters A to D"),
                        List.of(arguments),
                        options,
                        table);
            }
        }
        OUT.println(table.markdown());
    }

    private static Options read(String[] arguments) {
        Options options = Options.read(List.of(arguments), NAMES);
        List.of("seconds", "rounds", "kills").forEach(name -> options.number(name, 0));
        List.of("sync-delay", "network-delay").forEach(name -> delay(options, name));
        Set<String> loads = loads(options, options.number("members", 1) > 1).keySet();
        if (options.has("only")
                && !loads.containsAll(List.of(options.text("only", "").split(",")))) {
            throw new IllegalArgumentException(
                    "--only chooses among " + loads + "; failover and freeze need --members 3");
        }
        return options;
    }

    /** Returns the command that runs a class of this jar. */
    static List<String> java(Class<?> main, String option) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        // A configuration that does nothing leaves the log without a handler. ZooKeeper logs each connection.
        String noLog = "-Djava.util.logging.config.class=java.lang.Object";
        return List.of(java, option, noLog, "-cp", System.getProperty("java.class.path"), main.getName());
    }

    private static void collect(String name, List<String> arguments, Options options, ComparisonTable table)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(java(RecipesMain.class, "-Xmx1g"));
        command.addAll(arguments);
        command.addAll(List.of("--visit", name));
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(Redirect.INHERIT);
        if (options.has("sync-delay")) {
            builder.environment().put("LD_PRELOAD", compileSlowSync(options).toString());
        }
        Process visit = builder.start();
        visit.inputReader(StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split("\t", -1))
                .forEach(cells -> {
                    OUT.println(name + ", " + String.join(", ", cells));
                    if (!cells[0].equals("warming up")) {
                        table.add(cells[1], name + ", " + cells[0], Double.parseDouble(cells[2]));
                    }
                });
        if (visit.waitFor() != 0) {
            throw new LoadException("the visit of " + name + " has failed", null);
        }
    }

    /** Returns a library that delays each sync of the processes that preload it. */
    private static Path compileSlowSync(Options options) throws IOException, InterruptedException {
        Path library = Files.createDirectories(Path.of(options.text("work", "target")))
                .resolve("slow-sync.so")
                .toAbsolutePath();
        String delay = "-DDELAY_NANOS=" + delay(options, "sync-delay").toNanos();
        Process compiler = new ProcessBuilder("cc", "-shared", "-fPIC", delay, "-o", library.toString(), "-xc", "-")
                .redirectError(Redirect.INHERIT)
                .start();
        try (InputStream source = RecipesMain.class.getResourceAsStream("slow-sync.c");
                OutputStream input = compiler.getOutputStream()) {
            Objects.requireNonNull(source).transferTo(input);
        }
        if (compiler.waitFor() != 0) {
            throw new LoadException("--sync-delay needs a C compiler with the headers of the C library", null);
        }
        return library;
    }

    private static Duration delay(Options options, String name) {
        return GoDuration.parse(options.text(name, "0s"));
    }

    private static void visit(Options options) throws Exception {
        Path folder = Files.createTempDirectory(
                        Files.createDirectories(Path.of(options.text("work", "target"))), "recipes")
                .toAbsolutePath();
        int size = (int) options.number("members", 1);
        List<String> pharos = List.of(options.text("pharos", "bin/pharos").split(" "));
        try (DelayedNetwork network = new DelayedNetwork(delay(options, "network-delay"));
                Service service = switch (options.text("visit", "")) {
                    case "Pharos" ->
                        new PharosService(
                                new ProcessCluster(folder, pharos, FIRST_PORT, size, network::portTo), network);
                    case "ZooKeeper" -> new ZooKeeperService(folder, FIRST_PORT, size, network);
                    case "Redis" -> new RedisService(folder, FIRST_PORT, false, network);
                    default -> new RedisService(folder, FIRST_PORT, true, network);
                }) {
            service.awaitLeader();
            long rounds = options.number("rounds", 3);
            for (int round = 1; round <= rounds; round++) {
                String phase = round == 1 ? "first minute" : round == rounds ? "warm" : "warming up";
                for (Map.Entry<String, Load> load :
                        loads(options, size > 1 && round == rounds).entrySet()) {
                    if (options.chooses("only", load.getKey())
                            && (!(service instanceof RedisService)
                                    || load.getKey().startsWith("lock"))) {
                        run(load.getValue(), service, options.number("seconds", 5), phase);
                    }
                }
            }
        }
        DurableDirectories.remove(folder);
    }

    private interface Load {
        void run(RecipeLoads loads) throws Exception;
    }

    private static Map<String, Load> loads(Options options, boolean withFailover) {
        Map<String, Load> all = new LinkedHashMap<>();
        all.put("locks", loads -> loads.locks("64 threads on 8 connections, a lock each", 64, 64));
        all.put("lock-1", loads -> loads.locks("one lock, 1 contender", 1, 1));
        all.put("lock-new", RecipeLoads::newNames);
        all.put("lock-10", loads -> loads.locks("one lock, 10 contenders", 10, 1));
        all.put("lock-100", loads -> loads.locks("one lock, 100 contenders", 100, 1));
        all.put("lock-write", RecipeLoads::guardedWrites);
        all.put("queue", RecipeLoads::queue);
        all.put("counter", RecipeLoads::counter);
        all.put("discovery", RecipeLoads::discovery);
        if (withFailover) {
            all.put("failover", loads -> loads.failover(options.number("kills", 5), false));
            all.put("freeze", loads -> loads.failover(options.number("kills", 5), true));
        }
        return all;
    }

    private static void run(Load load, Service service, long seconds, String phase) throws Exception {
        try (RecipeLoads loads = new RecipeLoads(
                service, seconds, (row, value) -> OUT.printf(Locale.ROOT, "%s\t%s\t%.1f%n", phase, row, value))) {
            load.run(loads);
        }
    }
}
