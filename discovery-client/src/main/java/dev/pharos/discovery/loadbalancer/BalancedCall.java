package dev.pharos.discovery.loadbalancer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.Internal;
import java.net.URI;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One request of an application, with its attempts at different instances. All adapters use this class, so that the
 * rules for failover exist only once:
 *
 * <ul>
 *   <li>A request that was never sent goes to another instance, whatever its method, and outside the retry budget.
 *   <li>A request that may have been processed is repeated only if it is repeatable, and within the retry budget.
 *   <li>A request that has timed out is not repeated, because the caller has said how long it wants to wait.
 * </ul>
 *
 * <p>An adapter calls {@link #choose}, {@link Attempt#start} and {@link #finish}, and begins again if the latter
 * returns true. This class is thread-safe, but only one attempt may be in progress at a time.
 *
 * @hidden
 */
@Internal
public final class BalancedCall {
    /** The HTTP methods that are repeated by default. */
    public static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD");

    /** Instances that were unreachable a moment ago are worth only the first attempts. */
    private static final int HOPEFUL_ATTEMPTS = 3;
    /** Bounds the failover of a request without a timeout, if each connection fails slowly. */
    private static final long FAILOVER_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** How an attempt ended. */
    public enum Result {
        /** The instance did its work, which includes rejecting an invalid request. */
        SUCCESS,
        /** The instance reported an error that another instance may not have. */
        ERROR,
        /** The instance failed, and the request cannot or need not be repeated. */
        FINAL_ERROR,
        /** No connection could be established, so the request has certainly not been processed. */
        NOT_SENT,
        /** The connection broke before the response arrived. */
        BROKEN,
        TIMED_OUT,
        /** The caller gave up, or failed for a reason of its own. */
        CANCELLED;

        public static Result ofHttpStatus(int status) {
            return switch (status) {
                case 408, 421, 429, 500, 502, 503, 504 -> ERROR;
                default -> status >= 500 ? FINAL_ERROR : SUCCESS;
            };
        }
    }

    private final int endpoint;
    private final boolean isRepeatable;
    private final Set<String> tried = ConcurrentHashMap.newKeySet();

    @GuardedBy("this")
    private @Nullable Running running;

    @GuardedBy("this")
    private int retries;

    @GuardedBy("this")
    private boolean isClosed;

    @GuardedBy("this")
    private long startedAt = Long.MAX_VALUE;

    private record Running(Attempt attempt, PickedInstance pick) {}

    private BalancedCall(int endpoint, boolean isRepeatable) {
        this.endpoint = endpoint;
        this.isRepeatable = isRepeatable;
    }

    /** Creates a call to an endpoint with a fixed name, such as a gRPC method. */
    public static BalancedCall of(String endpoint, boolean isRepeatable) {
        return new BalancedCall(endpoint.hashCode(), isRepeatable);
    }

    /** Creates an HTTP call. Path segments with digits are taken for IDs, which do not distinguish endpoints. */
    public static BalancedCall http(String method, URI url, boolean isRepeatable) {
        int hash = method.hashCode();
        for (String segment : Objects.requireNonNullElse(url.getRawPath(), "").split("/", -1)) {
            hash = 31 * hash + (segment.chars().anyMatch(Character::isDigit) ? 0 : segment.hashCode());
        }
        return new BalancedCall(hash, isRepeatable);
    }

    public boolean isRepeatable() {
        return isRepeatable;
    }

    /** Chooses the instance for the next attempt. The result is empty if no candidate is available. */
    public Optional<Attempt> choose(
            ServiceLoadBalancer balancer, LoadBalancingStrategy strategy, Predicate<ServiceInstance> candidates) {
        Predicate<WeightedInstance> isCandidate = one -> candidates.test(one.instance());
        Predicate<WeightedInstance> isUntried =
                isCandidate.and(one -> !tried.contains(one.instance().id()));
        Optional<WeightedInstance> chosen = balancer.choose(strategy, isUntried, balancer.now());
        if (chosen.isEmpty() && !tried.isEmpty()) {
            // The other instances have left since the previous attempt was given up.
            chosen = balancer.choose(strategy, isCandidate, balancer.now());
        }
        return chosen.map(instance -> new Attempt(balancer, instance, isUntried));
    }

    /** A chosen instance. It may be dropped without a report as long as it has not been started. */
    public final class Attempt {
        private final ServiceLoadBalancer balancer;
        private final WeightedInstance chosen;
        private final Predicate<WeightedInstance> isAlternative;

        private Attempt(
                ServiceLoadBalancer balancer, WeightedInstance chosen, Predicate<WeightedInstance> isAlternative) {
            this.balancer = balancer;
            this.chosen = chosen;
            this.isAlternative = isAlternative;
        }

        public ServiceInstance instance() {
            return chosen.instance();
        }

        /** Records that the request is being sent, and returns the instance. */
        public ServiceInstance start() {
            begin(this);
            return instance();
        }

        @Override
        public String toString() {
            return "Attempt at " + instance().address();
        }
    }

    private synchronized void begin(Attempt attempt) {
        cancel();
        long now = attempt.balancer.now();
        startedAt = Math.min(startedAt, now);
        tried.add(attempt.instance().id());
        running = new Running(attempt, attempt.balancer.startCall(attempt.chosen, endpoint, now));
        if (isClosed) {
            cancel();
        }
    }

    /** Returns the instance of the attempt in progress. */
    public synchronized Optional<ServiceInstance> instance() {
        return Optional.ofNullable(running).map(current -> current.attempt().instance());
    }

    /** Ends the attempt in progress, if there is one, without a response. */
    public void cancel() {
        finish(Result.CANCELLED);
    }

    /** Cancels the attempt in progress, and also one that another thread is about to start. */
    public synchronized void close() {
        isClosed = true;
        cancel();
    }

    /** Ends the attempt in progress, if there is one, and returns whether the adapter should make another attempt. */
    public synchronized boolean finish(Result result) {
        Running ended = running;
        if (ended == null) {
            return false;
        }
        running = null;
        report(ended.attempt().balancer, ended.pick(), result);
        return switch (result) {
            case NOT_SENT -> mayFailOver(ended.attempt());
            case ERROR, BROKEN -> mayRetry(ended.attempt(), ended.pick());
            case SUCCESS, FINAL_ERROR, TIMED_OUT, CANCELLED -> false;
        };
    }

    private static void report(ServiceLoadBalancer balancer, PickedInstance pick, Result result) {
        switch (result) {
            case SUCCESS -> {
                pick.succeeded();
                balancer.retryBudget().recordSuccess(balancer.now());
            }
            case ERROR, FINAL_ERROR -> pick.failed();
            case NOT_SENT -> pick.unreachable();
            case BROKEN, TIMED_OUT -> {
                if (balancer.isLost(pick.instance())) {
                    // Neither the registry nor this caller hears from it.
                    pick.unreachable();
                } else {
                    pick.failed();
                }
            }
            case CANCELLED -> pick.cancelled();
        }
    }

    @GuardedBy("this")
    private boolean mayFailOver(Attempt failed) {
        return (tried.size() == 1 || failed.balancer.now() - startedAt < FAILOVER_NANOS)
                && failed.balancer.hasInstance(failed.isAlternative.and(
                        one -> tried.size() < HOPEFUL_ATTEMPTS || !one.stats().isUnreachable()));
    }

    @GuardedBy("this")
    private boolean mayRetry(Attempt failed, PickedInstance pick) {
        if (retries > 0) {
            failed.balancer.retryBudget().recordFailedRetry();
        }
        return isRepeatable
                && failed.balancer.hasInstance(
                        failed.isAlternative.and(one -> !one.stats().isEjectedForFailures()))
                && failed.balancer.tryRetry(pick, retries++);
    }

    @Override
    public String toString() {
        return "BalancedCall, tried: " + tried;
    }
}
