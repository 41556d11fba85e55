package dev.pharos.benchmarks.client;

import dev.pharos.benchmarks.load.Options;
import dev.pharos.benchmarks.load.ProcessUsage;
import dev.pharos.client.Client;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * Measures many watches of one key in one client, all on one stream:
 * {@code WatcherMain --endpoint 127.0.0.1:2379 --watchers 10000 --puts 50}. Prints how long it takes until all watches
 * are open, and until a put has reached the last one. Processor time and memory are those of this process alone.
 */
public final class WatcherMain {
    private static final List<String> NAMES = List.of("endpoint", "watchers", "puts");
    private static final String KEY = "benchmark/watched";

    private WatcherMain() {}

    public static void main(String[] arguments) {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        Options options = Options.read(List.of(arguments), NAMES);
        int watchers = (int) options.number("watchers", 10_000);
        int puts = (int) options.number("puts", 50);
        try (Client client = Client.connect(options.text("endpoint", "127.0.0.1:2379"))) {
            client.kv().put(KEY, "");
            long heapBefore = usedHeap();
            Semaphore told = new Semaphore(0);
            long begun = System.nanoTime();
            List<Watcher> open = open(client, watchers, told);
            out.printf(Locale.ROOT, "%d watchers open after %.0f ms%n", open.size(), millisSince(begun));
            double[] rounds = new double[puts];
            for (int round = 0; round < puts; round++) {
                long put = System.nanoTime();
                client.kv().put(KEY, "" + round);
                told.acquireUninterruptibly(watchers);
                rounds[round] = millisSince(put);
            }
            double first = rounds[0];
            Arrays.sort(rounds);
            out.printf(
                    Locale.ROOT,
                    "a put until all are told: first %.0f ms, median of %d %.0f ms, longest %.0f ms%n",
                    first,
                    puts,
                    rounds[puts / 2],
                    rounds[puts - 1]);
            ProcessUsage usage = ProcessUsage.of(ProcessHandle.current().pid());
            out.printf(
                    Locale.ROOT,
                    "%.1f KB of heap for each, %.0f MB resident, %.1f s of processor time%n",
                    (usedHeap() - heapBefore) / 1e3 / watchers,
                    usage.residentMegabytes(),
                    usage.cpuSeconds());
        }
    }

    private static List<Watcher> open(Client client, int watchers, Semaphore told) {
        List<Watcher> open = new ArrayList<>();
        for (int number = 0; number < watchers; number++) {
            open.add(client.watchAsync(WatchOptions.key(KEY), batch -> told.release()));
        }
        open.stream().map(Watcher::ready).forEach(CompletableFuture::join);
        return open;
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }

    private static long usedHeap() {
        Runtime runtime = Runtime.getRuntime();
        runtime.gc();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
