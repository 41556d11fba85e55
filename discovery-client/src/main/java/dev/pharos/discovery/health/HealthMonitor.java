package dev.pharos.discovery.health;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.internal.CallbackThreadPool;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.health.probe.Health;
import dev.pharos.discovery.health.probe.Probe;
import dev.pharos.discovery.health.probe.ProbeResult;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Monitors the health of this application, or of a neighboring process, with periodic checks. The worst check
 * determines the overall health.
 *
 * <pre>{@code
 * HealthMonitor health = HealthMonitor.start(HealthCheck.http("http://127.0.0.1:8080/health"));
 * health.addListener(state -> show(state));
 * }</pre>
 *
 * <p>A registration with health checks has its own monitor.
 *
 * <p><b>Guarantee.</b> Each check produces a result in each interval, because a probe that hangs fails after its
 * timeout. The registry is written to only when the published status changes.
 *
 * <p><b>Limit.</b> A monitor detects whether an application works, not whether it is running. If this process crashes,
 * its lease expires and the instance is removed. Detecting a fault takes one interval for each result that the check's
 * threshold requires, plus the timeout.
 *
 * <p>This class is thread-safe.
 */
public final class HealthMonitor implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(HealthMonitor.class.getName());

    private final Executor executor = CallbackThreadPool.create();
    private final List<HealthCheckRunner> runners;

    @GuardedBy("this")
    private final FlapDamper damper;

    private final List<ConflatingListener> listeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<HealthState> ready = new CompletableFuture<>();

    /** Whether each check has a result, so that there is a state to publish. */
    @GuardedBy("this")
    private boolean isInitialized;

    @GuardedBy("this")
    private boolean closed;

    private volatile HealthState state;

    /** The health that was last logged. Owned by {@link #logChange}. */
    private Health loggedHealth = Health.PASSING;

    private HealthMonitor(FlapDampingOptions options, Collection<HealthCheck> checks) {
        requireNames(checks);
        this.damper = new FlapDamper(options, System.nanoTime());
        this.runners = checks.stream()
                .map(check -> new HealthCheckRunner(check, executor, this::update))
                .toList();
        this.state = new HealthState(Health.FAILING, states());
    }

    private static void requireNames(Collection<HealthCheck> checks) {
        Set<String> names = new HashSet<>();
        checks.forEach(check -> {
            if (!names.add(check.name())) {
                throw new IllegalArgumentException(
                        "the names of health checks must be unique, but two checks are named " + check.name());
            }
        });
        if (names.isEmpty()) {
            throw new IllegalArgumentException("a monitor needs at least one health check");
        }
    }

    /** Starts a monitor, and runs each check for the first time immediately. */
    public static HealthMonitor start(HealthCheck... checks) {
        return start(FlapDampingOptions.defaults(), List.of(checks));
    }

    public static HealthMonitor start(FlapDampingOptions options, Collection<HealthCheck> checks) {
        return start("this application", options, checks);
    }

    /** Starts a monitor whose log messages name the given subject, such as a service. */
    public static HealthMonitor start(String subject, FlapDampingOptions options, Collection<HealthCheck> checks) {
        HealthMonitor monitor = new HealthMonitor(options, checks);
        monitor.addListener(current -> monitor.logChange(subject, current));
        monitor.runners.forEach(HealthCheckRunner::start);
        return monitor;
    }

    /** Returns the current state. The health is failing until every check has a result. */
    public HealthState state() {
        return state;
    }

    /**
     * Returns a future that completes as soon as the health is not failing, which means that the application can accept
     * calls. The future fails if the monitor is closed first.
     */
    public CompletableFuture<HealthState> ready() {
        return ready.copy();
    }

    /**
     * Reports the health to the given publisher from now on. Nothing is published until every check has a result.
     * Closing the monitor does not change the published status.
     */
    public Subscription publishTo(HealthPublisher publisher) {
        return addListener(now ->
                publisher.publish(now.health().status(), now.toProbeResult().reason()));
    }

    /**
     * Adds a listener. The listener is called as soon as every check has a result, and then whenever the overall health
     * or the health of a check changes. It runs on callback threads, one call at a time. A slow listener receives only
     * the latest state.
     */
    public synchronized Subscription addListener(Consumer<HealthState> consumer) {
        listeners.removeIf(other -> other.closed);
        ConflatingListener listener =
                new ConflatingListener(consumer, new CallbackDispatcher(executor).serialExecutor());
        listeners.add(listener);
        if (isInitialized) {
            listener.offer(state);
        }
        return listener;
    }

    /** Logs a change of the overall health, with its reason. A listener, so called by one thread at a time. */
    private void logChange(String subject, HealthState current) {
        Health health = current.health();
        if (health != loggedHealth) {
            Level level = health.isWorseThan(loggedHealth) ? Level.WARNING : Level.INFO;
            LOG.log(level, "{0}: health is now {1}", subject, current.toProbeResult());
            loggedHealth = health;
        }
    }

    private List<HealthCheckState> states() {
        return runners.stream().map(runner -> runner.state).toList();
    }

    private synchronized void update() {
        if (closed) {
            return;
        }
        // In this order, because a first result may arrive in between.
        boolean isComplete = isInitialized || runners.stream().allMatch(runner -> runner.hasResult);
        List<HealthCheckState> checks = states();
        if (!isComplete) {
            state = new HealthState(Health.FAILING, checks);
            return;
        }
        HealthState before = state;
        HealthState now = new HealthState(damper.update(HealthState.worstOf(checks), System.nanoTime()), checks);
        state = now;
        if (!isInitialized || !now.hasSameHealth(before)) {
            isInitialized = true;
            listeners.forEach(listener -> listener.offer(now));
        }
        if (now.health() != Health.FAILING && !ready.isDone()) {
            executor.execute(() -> ready.complete(now));
        }
    }

    /** Stops the checks, and leaves the published status unchanged. This method is idempotent. */
    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        runners.forEach(HealthCheckRunner::close);
        listeners.forEach(ConflatingListener::close);
        ready.completeExceptionally(
                new IllegalStateException("the monitor was closed while the health was still failing"));
    }

    @Override
    public String toString() {
        return "HealthMonitor of " + runners.size() + " checks: " + state.toProbeResult();
    }

    /** Runs a health check periodically, one run at a time. Thread-safe. */
    private static final class HealthCheckRunner {
        private static final double MIN_JITTER = 0.9;
        private static final double MAX_JITTER = 1.1;

        private final HealthCheck check;
        private final Executor executor;
        private final Runnable onResult;

        @GuardedBy("this")
        private final RiseFallFilter filter;

        @GuardedBy("this")
        private @Nullable ProbeRun run;

        @GuardedBy("this")
        private CompletableFuture<Void> timer = CompletableFuture.completedFuture(null);

        @GuardedBy("this")
        private long startedNanos;

        @GuardedBy("this")
        private boolean isRunning;
        /** Whether the probe reported a change since the run started. */
        @GuardedBy("this")
        private boolean isRerunRequested;

        @GuardedBy("this")
        private boolean closed;

        private volatile boolean hasResult;
        private volatile HealthCheckState state;

        HealthCheckRunner(HealthCheck check, Executor executor, Runnable onResult) {
            this.check = check;
            this.executor = executor;
            this.onResult = onResult;
            this.filter = new RiseFallFilter(check.rise(), check.fall());
            ProbeResult initial = ProbeResult.failing("not checked yet");
            this.state = new HealthCheckState(check.name(), initial, initial, Instant.now());
        }

        void start() {
            check.probe().onChange(this::runEarly);
            runProbe();
        }

        private synchronized void runEarly() {
            isRerunRequested = true;
            runProbe();
        }

        private synchronized void runProbe() {
            if (isRunning || closed) {
                return;
            }
            isRunning = true;
            isRerunRequested = false;
            startedNanos = System.nanoTime();
            timer.cancel(false);
            if (run != null && run.isRunning()) {
                complete(ProbeResult.failing("the previous run has not finished yet"));
            } else {
                run = ProbeRun.start(check.probe(), check.timeout(), executor);
                detach(run.result().thenAccept(this::complete));
            }
        }

        private void complete(ProbeResult latest) {
            synchronized (this) {
                if (closed) {
                    return;
                }
                state = new HealthCheckState(
                        check.name(), filter.update(latest.limitedTo(check.worstHealth())), latest, Instant.now());
                hasResult = true;
                isRunning = false;
                timer = new CompletableFuture<Void>().completeOnTimeout(null, delayNanos(), TimeUnit.NANOSECONDS);
                detach(timer.thenRun(this::runProbe));
            }
            onResult.run();
        }

        /** Randomises the interval, so that checks that started together spread out. */
        @GuardedBy("this")
        private long delayNanos() {
            if (isRerunRequested) {
                return 0;
            }
            double jitter = ThreadLocalRandom.current().nextDouble(MIN_JITTER, MAX_JITTER);
            long elapsed = System.nanoTime() - startedNanos;
            return Math.max(0, (long) (check.interval().toNanos() * jitter) - elapsed);
        }

        synchronized void close() {
            closed = true;
            timer.cancel(false);
            if (run != null) {
                run.result().cancel(false);
            }
            executor.execute(check.probe()::close);
        }
    }

    /** Delays recovery from flapping, as {@link FlapDampingOptions} describes. Not thread-safe. */
    static final class FlapDamper {
        private final FlapDampingOptions options;

        private Health published = Health.PASSING;
        /** The decayed number of falls, as of {@link #asOfNanos}. */
        private double falls;

        private long asOfNanos;
        private boolean isDamping;

        FlapDamper(FlapDampingOptions options, long nowNanos) {
            this.options = options;
            this.asOfNanos = nowNanos;
        }

        /** Takes the current health and returns the one to publish. */
        Health update(Health current, long nowNanos) {
            falls *= Math.pow(
                    0.5, (double) (nowNanos - asOfNanos) / options.halfLife().toNanos());
            asOfNanos = nowNanos;
            if (current.isWorseThan(published)) {
                falls = Math.min(falls + 1, 2.0 * options.toleratedFalls());
                isDamping = isDamping || falls > options.toleratedFalls();
                published = current;
            }
            isDamping = isDamping && falls > options.toleratedFalls() / 2.0;
            if (!isDamping) {
                published = current;
            }
            return published;
        }
    }

    /**
     * A listener that gets one state at a time. While it is busy, a newer state replaces the waiting one. Thread-safe.
     */
    private static final class ConflatingListener implements Subscription {
        private final Consumer<HealthState> consumer;
        private final Executor executor;
        private final AtomicReference<@Nullable HealthState> next = new AtomicReference<>();
        private volatile boolean closed;

        ConflatingListener(Consumer<HealthState> consumer, Executor executor) {
            this.consumer = consumer;
            this.executor = executor;
        }

        void offer(HealthState state) {
            if (next.getAndSet(state) == null) {
                executor.execute(this::deliver);
            }
        }

        private void deliver() {
            HealthState latest = next.getAndSet(null);
            if (latest != null && !closed) {
                consumer.accept(latest);
            }
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    /**
     * One run of a probe, with a timeout that holds whatever the probe does.
     *
     * <p>The timeout starts when the probe starts, since a thread may start late if CPU time is short. If the timer
     * itself fires late, this process was suspended and the probe could not run either; the timeout then starts
     * again. Thread-safe.
     */
    static final class ProbeRun implements Runnable {
        /** How often the timeout can restart: enough for a CPU-starved process, but still bounded. */
        private static final int MAX_EXTENSIONS = 5;

        private final Probe probe;
        private final long timeoutNanos;
        private final LongSupplier clock;
        private final CompletableFuture<ProbeResult> result = new CompletableFuture<>();
        /** The thread that runs the probe; null if none does. */
        @GuardedBy("this")
        private @Nullable Thread thread;

        private ProbeRun(Probe probe, Duration timeout, LongSupplier clock) {
            this.probe = probe;
            this.timeoutNanos = timeout.toNanos();
            this.clock = clock;
        }

        static ProbeRun start(Probe probe, Duration timeout, Executor executor) {
            return start(probe, timeout, executor, System::nanoTime);
        }

        static ProbeRun start(Probe probe, Duration timeout, Executor executor, LongSupplier clock) {
            ProbeRun run = new ProbeRun(probe, timeout, clock);
            whenDone(run.result, (found, cancelled) -> run.interrupt());
            try {
                executor.execute(run);
            } catch (OutOfMemoryError exhausted) {
                // A thread may be available for the next run, so only this run fails.
                run.result.complete(ProbeResult.failing(exhausted));
            }
            return run;
        }

        /** Completes on the thread of the probe or on the JVM's timer thread. */
        CompletableFuture<ProbeResult> result() {
            return result;
        }

        /** Whether the probe still runs. It may do so after the timeout, if it ignores interruption. */
        synchronized boolean isRunning() {
            return thread != null;
        }

        @Override
        public void run() {
            if (attachThread()) {
                startTimeout(0);
                ProbeResult found = runProbe();
                detachThread();
                result.complete(found);
            }
        }

        private void startTimeout(int extensions) {
            long dueNanos = clock.getAsLong() + timeoutNanos;
            CompletableFuture<Void> timer =
                    new CompletableFuture<Void>().completeOnTimeout(null, timeoutNanos, TimeUnit.NANOSECONDS);
            detach(timer.thenRun(() -> {
                boolean wasSuspended = clock.getAsLong() - dueNanos > timeoutNanos / 2;
                if (wasSuspended && extensions < MAX_EXTENSIONS) {
                    startTimeout(extensions + 1);
                } else {
                    long millis = TimeUnit.NANOSECONDS.toMillis(timeoutNanos);
                    result.complete(ProbeResult.failing("no response within " + millis + " ms"));
                }
            }));
            whenDone(result, (found, cancelled) -> timer.cancel(false));
        }

        private synchronized boolean attachThread() {
            if (result.isDone()) {
                return false;
            }
            thread = Thread.currentThread();
            return true;
        }

        private ProbeResult runProbe() {
            try {
                return Objects.requireNonNull(probe.check(), "the probe returned null");
            } catch (Exception | Error failure) {
                return ProbeResult.failing(failure);
            }
        }

        /** Ends the run on this thread, and clears an interruption that came late: the thread goes back to its pool. */
        private synchronized void detachThread() {
            thread = null;
            Thread.interrupted();
        }

        private synchronized void interrupt() {
            if (thread != null) {
                thread.interrupt();
            }
        }
    }

    /**
     * Applies the rise and fall thresholds to a check's results. The health declines to the best of the last
     * {@code fall} results if all are worse than it, and improves to the worst of the last {@code rise} results if all
     * are better. The first result counts at once. Not thread-safe.
     */
    static final class RiseFallFilter {
        private final int rise;
        private final int fall;
        /** The latest results, newest first; as many as the thresholds need. */
        private final Deque<ProbeResult> recent = new ArrayDeque<>();

        private ProbeResult current = ProbeResult.passing();

        RiseFallFilter(int rise, int fall) {
            this.rise = rise;
            this.fall = fall;
        }

        ProbeResult update(ProbeResult latest) {
            boolean isFirst = recent.isEmpty();
            recent.addFirst(latest);
            if (recent.size() > Math.max(rise, fall)) {
                recent.removeLast();
            }
            Health next = isFirst ? latest.health() : next(latest.health(), current.health());
            current = new ProbeResult(next, reasonFor(next));
            return current;
        }

        private Health next(Health latest, Health effective) {
            if (latest.isWorseThan(effective) && recent.size() >= fall) {
                Health best =
                        recent.stream().limit(fall).map(ProbeResult::health).reduce(latest, Health::orBetter);
                return effective.orWorse(best);
            }
            if (effective.isWorseThan(latest) && recent.size() >= rise) {
                Health worst =
                        recent.stream().limit(rise).map(ProbeResult::health).reduce(latest, Health::orWorse);
                return effective.orBetter(worst);
            }
            return effective;
        }

        /** Returns the reason of the latest result that is at least as bad; without one, the reason stays. */
        private String reasonFor(Health next) {
            return recent.stream()
                    .filter(probeResult -> !next.isWorseThan(probeResult.health()))
                    .findFirst()
                    .map(ProbeResult::reason)
                    .orElse(current.reason());
        }
    }
}
