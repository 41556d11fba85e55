package dev.pharos.discovery.loadbalancer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.discovery.loadbalancer.EndpointHistory.Sample;
import dev.pharos.discovery.loadbalancer.InternalLoadBalancers.Listener;
import dev.pharos.discovery.loadbalancer.OutlierDetector.Outcome;
import dev.pharos.discovery.metrics.DiscoveryMeter;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A client-side load balancer that picks an instance of a service for each call.
 *
 * <p>Healthy instances receive the shares that their weights and zones give them, and the share of a new instance grows
 * gradually. An instance that fails or is slow compared with its peers is ejected within a few calls, and returns
 * through single trial calls. See {@link OutlierDetectionOptions} for the limits.
 *
 * <p>Instances that the registry has lost, but that self-preservation keeps, receive only the calls that would overload
 * the registered instances.
 *
 * <p>This class is thread-safe. Picking makes no remote call.
 */
public final class ServiceLoadBalancer {
    private static final long SLOW_START_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Supplier<ServiceSnapshot> source;
    private final LoadBalancerOptions options;
    private final Listener listener;
    private final BalancerEnvironment environment;
    private final OutlierDetector detector;
    private final RetryBudget retryBudget = new RetryBudget();
    private final AtomicInteger activeCalls = new AtomicInteger();

    @GuardedBy("this")
    private final Map<RegistrationKey, CallStats> callStats = new HashMap<>();

    private volatile Pools pools = new Pools(ServiceSnapshot.EMPTY, List.of(), 0);

    /** An instance that has restarted under the same ID starts without a record. */
    private record RegistrationKey(String id, String host, Map<String, Integer> ports, Instant registeredAt) {
        static RegistrationKey of(ServiceInstance instance) {
            return new RegistrationKey(instance.id(), instance.host(), instance.ports(), instance.registeredAt());
        }
    }

    /**
     * @param tiers ever larger pools, each of which is used only if the previous one has no suitable instance
     * @param validUntil when the share of an instance next changes by itself
     */
    private record Pools(ServiceSnapshot snapshot, List<InstancePool> tiers, long validUntil) {}

    public ServiceLoadBalancer(Supplier<ServiceSnapshot> source, LoadBalancerOptions options) {
        this(source, options, meter -> {});
    }

    /** Creates a load balancer that reports its events. */
    ServiceLoadBalancer(Supplier<ServiceSnapshot> source, LoadBalancerOptions options, Listener listener) {
        this(source, options, listener, BalancerEnvironment.system());
    }

    ServiceLoadBalancer(
            Supplier<ServiceSnapshot> source,
            LoadBalancerOptions options,
            Listener listener,
            BalancerEnvironment environment) {
        this.source = source;
        this.options = options;
        this.listener = listener;
        this.environment = environment;
        this.detector = new OutlierDetector(
                options.outlierDetection(), environment, () -> listener.count(DiscoveryMeter.EJECTIONS));
    }

    /**
     * Picks a lightly loaded instance, taking weights into account. The result is empty only if no instance is
     * available. Report the outcome of your call to the returned object.
     */
    public Optional<PickedInstance> pick() {
        return pick(LoadBalancingStrategy.minLoaded());
    }

    /** Picks an instance with the given strategy. */
    public Optional<PickedInstance> pick(LoadBalancingStrategy strategy) {
        long now = now();
        return choose(strategy, any -> true, now).map(instance -> startCall(instance, 0, now));
    }

    long now() {
        return environment.now();
    }

    /** Chooses among the candidates. A paused or ejected instance is chosen only if there is no other one. */
    Optional<WeightedInstance> choose(
            LoadBalancingStrategy strategy, Predicate<WeightedInstance> candidates, long now) {
        List<InstancePool> tiers = tiers(now);
        if (tiers.isEmpty()) {
            listener.count(DiscoveryMeter.NO_INSTANCE);
            return Optional.empty();
        }
        boolean hasOtherZones = !options.zone().isEmpty() && tiers.size() > 2;
        WeightedInstance first = strategy.choose(tiers.get(hasOtherZones && detector.needsMorePeers(now) ? 1 : 0));
        if (candidates.test(first) && (detector.admit(first.stats(), now) || strategy.hasAffinity())) {
            return Optional.of(first);
        }
        Predicate<WeightedInstance> isReady =
                candidates.and(one -> !one.stats().isEjected() && !one.stats().isPaused(now));
        // Each refusal has paused an instance, so the candidates run out.
        Optional<WeightedInstance> next;
        do {
            next = chooseFromTiers(strategy, isReady, now);
        } while (next.isPresent() && !detector.admit(next.get().stats(), now));
        return next.or(() -> chooseFromTiers(strategy, candidates, now));
    }

    private Optional<WeightedInstance> chooseFromTiers(
            LoadBalancingStrategy strategy, Predicate<WeightedInstance> condition, long now) {
        for (InstancePool tier : tiers(now)) {
            List<WeightedInstance> matching = tier.stream().filter(condition).toList();
            if (!matching.isEmpty()) {
                return Optional.of(strategy.choose(poolOf(matching)));
            }
        }
        return Optional.empty();
    }

    boolean hasInstance(Predicate<WeightedInstance> condition) {
        return tiers(now()).stream().flatMap(InstancePool::stream).anyMatch(condition);
    }

    private List<InstancePool> tiers(long now) {
        Pools current = pools;
        return isValid(current, now) ? current.tiers() : rebuildPools(now).tiers();
    }

    private boolean isValid(Pools current, long now) {
        return current.snapshot() == source.get() && now < current.validUntil() && !detector.needsReview(now);
    }

    private synchronized Pools rebuildPools(long now) {
        if (isValid(pools, now)) {
            return pools;
        }
        ServiceSnapshot known = source.get();
        ServiceSnapshot snapshot = known.forFilter(options.filter());
        callStats
                .keySet()
                .removeIf(
                        key -> !snapshot.find(key.id()).map(RegistrationKey::of).equals(Optional.of(key)));
        TrafficShares shares = new TrafficShares(snapshot, options);
        long nowMillis = environment.wallClock().millis();
        List<WeightedInstance> available = shares.available(this::statsOf, nowMillis);
        detector.review(available, now);
        List<WeightedInstance> reachable =
                available.stream().filter(one -> !one.stats().isUnreachable()).toList();
        List<WeightedInstance> healthy = TrafficShares.trusted(
                reachable.stream().filter(one -> !one.stats().isEjected()).toList());
        List<InstancePool> tiers = Stream.of(shares.preferred(healthy), healthy, reachable, available)
                .filter(tier -> !tier.isEmpty())
                .map(this::poolOf)
                .toList();
        pools = new Pools(known, tiers, shares.hasSlowStart(nowMillis) ? now + SLOW_START_STEP_NANOS : Long.MAX_VALUE);
        return pools;
    }

    private synchronized CallStats statsOf(ServiceInstance instance) {
        return callStats.computeIfAbsent(RegistrationKey.of(instance), key -> new CallStats());
    }

    private InstancePool poolOf(List<WeightedInstance> instances) {
        return new InstancePool(instances, activeCalls, environment.random());
    }

    /** @param endpoint a hash of what is called. Only calls to the same endpoint in the same site are compared */
    PickedInstance startCall(WeightedInstance chosen, int endpoint, long now) {
        listener.count(DiscoveryMeter.PICKS);
        EndpointHistory history =
                detector.historyOf(endpoint + chosen.instance().site().hashCode());
        PickedInstance call = new PickedInstance(this, chosen.instance(), history, new Sample(chosen.stats(), now));
        activeCalls.incrementAndGet();
        chosen.stats().callStarted(call);
        return call;
    }

    void endCall(PickedInstance call, Outcome outcome) {
        activeCalls.decrementAndGet();
        detector.record(call, outcome, now());
        if (outcome == Outcome.FAILED || outcome == Outcome.UNREACHABLE) {
            listener.count(DiscoveryMeter.FAILURES);
        }
        if (outcome == Outcome.UNREACHABLE) {
            listener.onUnreachable(call.instance());
        }
    }

    boolean isLost(ServiceInstance instance) {
        return pools.snapshot().preserved().contains(instance.id());
    }

    RetryBudget retryBudget() {
        return retryBudget;
    }

    /** Returns whether a failed call may be repeated once more, and charges the budget if so. */
    boolean tryRetry(PickedInstance failed, int retriesSoFar) {
        boolean isAllowed =
                retriesSoFar < options.maxRetries() && !detector.isUsualFailure(failed) && retryBudget.tryRetry(now());
        if (isAllowed) {
            listener.count(DiscoveryMeter.RETRIES);
        }
        return isAllowed;
    }

    @Override
    public String toString() {
        return "ServiceLoadBalancer, " + source.get();
    }
}
