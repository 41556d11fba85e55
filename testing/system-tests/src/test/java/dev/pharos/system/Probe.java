package dev.pharos.system;

import dev.pharos.testkit.await.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Repeats a call on its own thread, and records the latencies and the failures. Thread-safe. */
final class Probe implements AutoCloseable {
    private static final int MAX_FAILURES = 100;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final List<Long> latencies = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final String name;
    private long successes;

    private Probe(String name) {
        this.name = name;
    }

    static Probe start(String name, Duration pause, Callable<?> call) {
        Probe probe = new Probe(name);
        Object unused = probe.thread.scheduleWithFixedDelay(
                () -> probe.measure(call), 0, pause.toNanos(), TimeUnit.NANOSECONDS);
        return probe;
    }

    private void measure(Callable<?> call) {
        long start = System.nanoTime();
        try {
            call.call();
            recordSuccess(System.nanoTime() - start);
        } catch (Exception | AssertionError failure) {
            recordFailure(failure);
        }
    }

    private synchronized void recordSuccess(long nanos) {
        successes++;
        latencies.add(nanos);
    }

    private synchronized void recordFailure(Throwable failure) {
        if (failures.size() < MAX_FAILURES) {
            failures.add(Instant.now() + " " + failure);
            System.out.println(name + " failed at " + failures.get(failures.size() - 1));
        }
    }

    synchronized long successes() {
        return successes;
    }

    /** Waits until one more call has succeeded. */
    void awaitSuccess() {
        long before = successes();
        Await.until("a call of the probe " + name + " succeeds", () -> successes() > before);
    }

    /** Returns the first failures since this method was last called. */
    synchronized List<String> takeFailures() {
        List<String> taken = List.copyOf(failures);
        failures.clear();
        return taken;
    }

    /** Returns the 99th percentile of the successful calls since this method was last called, or NaN without any. */
    synchronized double takeP99Millis() {
        Collections.sort(latencies);
        double p99 = latencies.isEmpty() ? Double.NaN : latencies.get(latencies.size() * 99 / 100) / 1e6;
        latencies.clear();
        return p99;
    }

    /** Waits for the call in progress. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(1, TimeUnit.MINUTES)) {
                throw new AssertionError("a call does not return");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
