package dev.pharos.benchmarks.compare;

import dev.pharos.benchmarks.load.ClientMix;
import dev.pharos.benchmarks.load.Latencies;
import dev.pharos.benchmarks.load.LoadResult;
import java.util.concurrent.TimeUnit;

/** Measures the latencies that clients see in the first second after a server is ready. */
final class StartLoads {
    private static final int PER_SECOND = 500;
    private static final int CONNECTIONS = 50;
    private static final int BURST = 300;

    private StartLoads() {}

    /** Measures a cold server with a warm generator. The first server process only warms up the generator. */
    static void firstSecond(LoadRun run) throws InterruptedException {
        for (int i = 0; i < run.scale().warmUpSeconds() / 2; i++) {
            paced(run);
            burst(run);
        }
        run.add(Row.BURST_AGAIN_MAX, burst(run).latencies().max() / 1e6);
        run.restartUnasked();
        run.add(Row.READY, run.secondsToStart());
        double cpu = run.usage().cpuSeconds();
        run.add(Row.READY_CPU, cpu);
        Latencies paced = paced(run).latencies();
        run.add(Row.FIRST_CPU, run.usage().cpuSeconds() - cpu);
        run.add(Row.FIRST_P50, paced.percentile(0.5) / 1e6);
        run.add(Row.FIRST_P99, paced.percentile(0.99) / 1e6);
        run.add(Row.FIRST_MAX, paced.max() / 1e6);
        run.add(Row.FIRST_OVER_50, countSlowerThan(paced, 50));
        run.add(Row.FIRST_OVER_200, countSlowerThan(paced, 200));
        run.restartUnasked();
        cpu = run.usage().cpuSeconds();
        Latencies burst = burst(run).latencies();
        run.add(Row.BURST_CPU, run.usage().cpuSeconds() - cpu);
        run.add(Row.BURST_P50, burst.percentile(0.5) / 1e6);
        run.add(Row.BURST_P99, burst.percentile(0.99) / 1e6);
        run.add(Row.BURST_MAX, burst.max() / 1e6);
        run.add(Row.BURST_OVER_50, countSlowerThan(burst, 50));
        run.add(Row.BURST_OVER_200, countSlowerThan(burst, 200));
    }

    private static double countSlowerThan(Latencies latencies, long millis) {
        return (double) latencies.over(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    private static LoadResult paced(LoadRun run) {
        try (ClientMix mix = new ClientMix(run.kind().endpoint(), CONNECTIONS)) {
            return mix.paced(PER_SECOND).verified();
        }
    }

    private static LoadResult burst(LoadRun run) {
        try (ClientMix mix = new ClientMix(run.kind().endpoint(), BURST)) {
            return mix.burst(BURST).verified();
        }
    }
}
