package dev.pharos.spring.coordination;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.app.RecipeScope;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.election.InternalElections;
import dev.pharos.recipes.election.LeaderLatch;
import dev.pharos.recipes.election.LeaderLatchListener;
import dev.pharos.recipes.election.Leadership;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.log.LogMessage;

/**
 * Runs the elections for the application's {@link PharosLeaderOnly} methods. The application joins the elections before
 * the first scheduled job runs, and leaves them after the last method has returned. A shutdown waits up to 30 seconds
 * for running methods. This class is thread-safe.
 */
public final class Leaderships implements SmartLifecycle {
    private static final Log LOG = LogFactory.getLog(Leaderships.class);

    /** Below the phase of Spring's schedulers. */
    private static final int PHASE = 0;

    private static final int FIRST_RESULT_SECONDS = 5;

    private final RecipeScope scope;

    @GuardedBy("this")
    private final Set<String> names = new HashSet<>();

    private final Map<String, LeaderLatch> latches = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Void>> firstResults = new ConcurrentHashMap<>();
    private final InFlightCounter methods = new InFlightCounter();
    private volatile boolean isRunning;

    /** The leaderships that are kept during a shutdown until the running methods have returned. */
    private final Map<String, Leadership> finishing = new ConcurrentHashMap<>();

    public Leaderships(RecipeScope scope) {
        this.scope = scope;
    }

    synchronized void join(String name) {
        if (names.add(name) && isRunning) {
            campaign(name);
        }
    }

    private void campaign(String name) {
        if (latches.containsKey(name)) {
            return;
        }
        String candidate = ManagementFactory.getRuntimeMXBean().getName() + "/" + UUID.randomUUID();
        Election election = scope.election(name);
        LeaderLatch latch = LeaderLatch.of(election, candidate);
        CompletableFuture<Void> firstResult = new CompletableFuture<>();
        Subscription observer =
                election.observe(leader -> leader.filter(other -> !other.value().equals(candidate))
                        .ifPresent(other -> firstResult.complete(null)));
        firstResults.put(
                name,
                firstResult
                        .completeOnTimeout(null, FIRST_RESULT_SECONDS, TimeUnit.SECONDS)
                        .thenRun(observer::close));
        Subscription unused = latch.addListener(new LeaderLatchListener() {
            @Override
            public void isLeader() {
                firstResult.complete(null);
                LOG.info(LogMessage.format("This instance now leads %s", name));
            }

            @Override
            public void notLeader() {
                if (finishing(name).isPresent()) {
                    // The latch resigns when this listener returns.
                    methods.awaitIdle();
                } else {
                    LOG.warn(LogMessage.format("This instance has lost the leadership of %s", name));
                }
            }
        });
        latches.put(name, latch);
        latch.start();
    }

    /**
     * Returns this instance's leadership of the named election, which provides the term and guarded writes. The result
     * is empty if this instance is not the leader. During a shutdown, running leader methods still get the leadership,
     * but its {@link Leadership#isHeld} is false.
     */
    public Optional<Leadership> held(String name) {
        return Optional.ofNullable(latches.get(name))
                .flatMap(LeaderLatch::leadership)
                .or(() -> finishing(name).filter(kept -> methods.mayBegin()));
    }

    private Optional<Leadership> finishing(String name) {
        return Optional.ofNullable(finishing.get(name)).filter(InternalElections::isExclusive);
    }

    /** Runs the method if this instance leads and isn't stopping. */
    @Nullable
    Object runIfLeader(String name, GuardedMethod.Body method) throws Throwable {
        // Otherwise, no instance would run a method that is called right at the start.
        Optional.ofNullable(firstResults.get(name)).ifPresent(CompletableFuture::join);
        if (!methods.tryBegin()) {
            return null;
        }
        try {
            return held(name).isPresent() ? method.run() : null;
        } finally {
            methods.end();
            resignIfStopped();
        }
    }

    /** A method may outlast the wait of {@link #stop}. The leaderships then end with it, or with the session. */
    private synchronized void resignIfStopped() {
        if (methods.isFinished()) {
            latches.values().forEach(LeaderLatch::close);
            latches.clear();
            finishing.clear();
        }
    }

    /** Returns whether this instance is the leader, for each election by name. */
    public Map<String, Boolean> states() {
        Map<String, Boolean> states = new TreeMap<>();
        latches.forEach((name, latch) -> states.put(name, latch.hasLeadership()));
        return states;
    }

    @Override
    public synchronized void start() {
        if (!isRunning) {
            isRunning = true;
            methods.open();
            names.forEach(this::campaign);
        }
    }

    /** Starts no more methods, and hands the leaderships over as soon as the running ones have returned. */
    void beginStop() {
        methods.rejectNewWork();
        latches.forEach((name, latch) -> latch.leadership().ifPresent(held -> finishing.put(name, held)));
        resignIfStopped();
    }

    @Override
    public void stop() {
        synchronized (this) {
            isRunning = false;
        }
        methods.close("a leadership");
        resignIfStopped();
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
