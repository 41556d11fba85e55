package dev.pharos.discovery.health;

import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.internal.CallbackThreadPool;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.health.probe.Health;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Monitors the health of this program, or one beside it, with periodic checks. The worst check counts.
 *
 * <pre>{@code
 * HealthMonitor health = HealthMonitor.start(HealthCheck.http("http://127.0.0.1:8080/health"));
 * health.addListener(state -> show(state));
 * }</pre>
 *
 * <p>A registration with health checks has its own monitor.
 *
 * <p><b>Guarantee.</b> Each check has a result in each interval: a probe that hangs fails after its timeout. The
 * registry is written to only when the published status changes.
 *
 * <p><b>Limit.</b> A monitor tells whether a program works, not whether it runs: if this process dies, its lease
 * expires, and the instance is removed. A fault is detected after as many intervals as the check needs results, plus
 * the timeout.
 *
 * <p>Thread-safe: guarded by this object's monitor.
 */
public final class HealthMonitor implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(HealthMonitor.class.getName());

    private final Executor executor = CallbackThreadPool.create();
    private final List<HealthCheckRunner> runners;
    private final FlapDamper damper;
    private final List<ConflatingListener> listeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<HealthState> ready = new CompletableFuture<>();

    /** Whether each check has a result, so that there is a state to publish. */
    private boolean isInitialized;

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
                        "health checks need different names; there are two named " + check.name());
            }
        });
        if (names.isEmpty()) {
            throw new IllegalArgumentException("a monitor needs at least one health check");
        }
    }

    /** Starts the checks. The first runs start at once. */
    public static HealthMonitor start(HealthCheck... checks) {
        return start(FlapDampingOptions.defaults(), List.of(checks));
    }

    public static HealthMonitor start(FlapDampingOptions options, Collection<HealthCheck> checks) {
        return start("this program", options, checks);
    }

    /** Starts the checks of a subject, such as a service, which the log then names. */
    public static HealthMonitor start(String subject, FlapDampingOptions options, Collection<HealthCheck> checks) {
        HealthMonitor monitor = new HealthMonitor(options, checks);
        monitor.addListener(current -> monitor.logChange(subject, current));
        monitor.runners.forEach(HealthCheckRunner::start);
        return monitor;
    }

    /** Returns the current state. Failing until each check has a result. */
    public HealthState state() {
        return state;
    }

    /**
     * Completes as soon as the health isn't failing, so that the program can take calls. Fails if the monitor is closed
     * before.
     */
    public CompletableFuture<HealthState> ready() {
        return ready.copy();
    }

    /**
     * Publishes the health from now on. The published status doesn't change before each check has a result, nor when
     * the monitor is closed.
     */
    public Subscription publishTo(HealthPublisher publisher) {
        return addListener(now ->
                publisher.publish(now.health().status(), now.toProbeResult().reason()));
    }

    /**
     * Adds a listener. It is called as soon as each check has a result, and whenever the health of a check or the whole
     * changes, one call at a time on callback threads. A slow listener gets only the latest state.
     */
    public synchronized Subscription addListener(Consumer<HealthState> consumer) {
        listeners.removeIf(ConflatingListener::isClosed);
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
        return runners.stream().map(HealthCheckRunner::state).toList();
    }

    private synchronized void update() {
        if (closed) {
            return;
        }
        // In this order, because a first result may arrive in between.
        boolean isComplete = isInitialized || runners.stream().allMatch(HealthCheckRunner::hasResult);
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

    /** Stops the checks. The published status stays. Idempotent. */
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
}
