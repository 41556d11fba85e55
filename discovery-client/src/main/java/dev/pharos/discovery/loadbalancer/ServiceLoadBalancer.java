package dev.pharos.discovery.loadbalancer;

import dev.pharos.discovery.metrics.DiscoveryMeter;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.FailoverPolicy;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteShare;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A client-side load balancer that picks an instance of a service for each call.
 *
 * <p>An instance that fails several times in a row is ejected temporarily, up to a maximum fraction of all instances. A
 * new instance receives a gradually increasing share of the calls.
 *
 * <p>Instances that the registry has lost, but that self-preservation keeps, receive only the calls that would overload
 * the registered instances. Such an instance is ejected after a single failure.
 *
 * <p>This class is thread-safe. Picking takes no lock and makes no remote call.
 */
public final class ServiceLoadBalancer {
    private static final long SLOW_START_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final double MIN_SLOW_START_FACTOR = 0.1;
    private final Supplier<ServiceSnapshot> source;
    private final LoadBalancerOptions options;
    private final Consumer<DiscoveryMeter> metrics;
    private final LoadBalancingStrategy defaultStrategy = LoadBalancingStrategy.minLoaded();
    private final Map<String, CallStats> callStats = new ConcurrentHashMap<>();
    private volatile CachedPool cachedPool = new CachedPool(ServiceSnapshot.EMPTY, Optional.empty(), Long.MAX_VALUE);

    /** @param validUntilNanos when the share of an instance next changes by itself, on the monotonic clock */
    private record CachedPool(ServiceSnapshot snapshot, Optional<InstancePool> pool, long validUntilNanos) {}

    public ServiceLoadBalancer(Supplier<ServiceSnapshot> source, LoadBalancerOptions options) {
        this(source, options, meter -> {});
    }

    /**
     * Creates a load balancer that reports metrics.
     *
     * @param metrics a callback that is invoked for each pick and must not block
     */
    public ServiceLoadBalancer(
            Supplier<ServiceSnapshot> source, LoadBalancerOptions options, Consumer<DiscoveryMeter> metrics) {
        this.source = source;
        this.options = options;
        this.metrics = metrics;
    }

    /**
     * Picks a lightly loaded instance, taking weights into account. The result is empty only if no instance is
     * available. Report the outcome of your call to the returned object.
     */
    public Optional<PickedInstance> pick() {
        return pick(defaultStrategy);
    }

    /** Picks an instance with the given strategy. */
    public Optional<PickedInstance> pick(LoadBalancingStrategy strategy) {
        return choose(strategy).map(this::startCall);
    }

    /**
     * Chooses an instance without counting a call. Use this method if you learn only later whether the call is made,
     * and then call {@link #startCall}.
     */
    public Optional<WeightedInstance> choose(LoadBalancingStrategy strategy) {
        Optional<InstancePool> pool = pool();
        if (pool.isEmpty()) {
            metrics.accept(DiscoveryMeter.NO_INSTANCE);
        }
        return pool.map(strategy::choose);
    }

    /**
     * Chooses by weight among the instances that match the predicate, without counting a call. This method is meant for
     * retries and for frameworks that filter instances. The result is empty if every matching instance is unavailable,
     * ejected, or outside a preferred zone that receives all calls.
     */
    public Optional<WeightedInstance> chooseAmong(Predicate<ServiceInstance> candidates) {
        List<WeightedInstance> allowed = pool().stream()
                .flatMap(InstancePool::stream)
                .filter(one -> candidates.test(one.instance()))
                .toList();
        return allowed.isEmpty() ? Optional.empty() : Optional.of(new InstancePool(allowed).pickRandom());
    }

    private Optional<InstancePool> pool() {
        CachedPool current = cachedPool;
        ServiceSnapshot snapshot = source.get();
        if (current.snapshot() != snapshot || System.nanoTime() - current.validUntilNanos() >= 0) {
            current = rebuildPool(snapshot, System.nanoTime());
        }
        return current.pool();
    }

    /**
     * Records the start of a call to the instance with this id. The result is empty if the instance is no longer
     * registered.
     */
    public Optional<PickedInstance> startCall(String id) {
        return source.get().find(id).map(instance -> startCall(weighted(instance, System.currentTimeMillis())));
    }

    /** Records the start of a call to the chosen instance. */
    public PickedInstance startCall(WeightedInstance instance) {
        metrics.accept(DiscoveryMeter.PICKS);
        return new PickedInstance(this, instance);
    }

    private synchronized CachedPool rebuildPool(ServiceSnapshot known, long nanos) {
        ServiceSnapshot snapshot = known.forFilter(options.filter());
        if (known != cachedPool.snapshot()) {
            callStats.keySet().removeIf(id -> snapshot.find(id).isEmpty());
        }
        long nowMillis = System.currentTimeMillis();
        List<WeightedInstance> available = snapshot.available().stream()
                .filter(options.filter())
                .map(instance -> weighted(instance, nowMillis))
                .toList();
        List<WeightedInstance> healthy =
                available.stream().filter(one -> !one.stats().isEjected(nanos)).toList();
        // A failing instance is better than none.
        List<WeightedInstance> preferred =
                preferZone(snapshot, healthy.isEmpty() ? available : preferRegistered(snapshot, healthy));
        Optional<InstancePool> pool = preferred.isEmpty() ? Optional.empty() : Optional.of(new InstancePool(preferred));
        cachedPool = new CachedPool(known, pool, nextChangeNanos(available, nanos));
        return cachedPool;
    }

    private WeightedInstance weighted(ServiceInstance instance, long nowMillis) {
        CallStats stats = callStats.computeIfAbsent(instance.id(), id -> new CallStats());
        return new WeightedInstance(instance, instance.effectiveWeight() * slowStartFactor(instance, nowMillis), stats);
    }

    private double slowStartFactor(ServiceInstance instance, long nowMillis) {
        double slowStartMillis = options.slowStart().toMillis();
        double ageMillis = nowMillis - instance.registeredAt().toEpochMilli();
        return slowStartMillis == 0 ? 1 : Math.max(MIN_SLOW_START_FACTOR, Math.min(1, ageMillis / slowStartMillis));
    }

    private static long nextChangeNanos(List<WeightedInstance> available, long nanos) {
        long next = nanos + TimeUnit.MINUTES.toNanos(1);
        for (WeightedInstance one : available) {
            if (one.stats().isEjected(nanos)) {
                next = Math.min(next, one.stats().ejectedUntil());
            } else if (one.share() < one.instance().effectiveWeight()) {
                next = Math.min(next, nanos + SLOW_START_STEP_NANOS);
            }
        }
        return next;
    }

    private static List<WeightedInstance> preferRegistered(
            ServiceSnapshot snapshot, List<WeightedInstance> candidates) {
        return prefer(
                one -> !snapshot.preserved().contains(one.instance().id()), share(candidates, any -> true), candidates);
    }

    private List<WeightedInstance> preferZone(ServiceSnapshot snapshot, List<WeightedInstance> candidates) {
        if (options.zone().isEmpty()) {
            return candidates;
        }
        double usualShare = snapshot.instances().stream()
                .filter(options.filter())
                .filter(instance -> instance.site().equals(SiteShare.LOCAL) && isInPreferredZone(instance))
                .mapToDouble(ServiceInstance::weight)
                .sum();
        if (snapshot.sites().isEmpty()) {
            return prefer(one -> isInPreferredZone(one.instance()), usualShare, candidates);
        }
        // Zones divide the calls that stay in this site, and leave the shares of the others as they are.
        Predicate<WeightedInstance> isLocal = one -> one.instance().site().equals(SiteShare.LOCAL);
        List<WeightedInstance> local = prefer(
                one -> isInPreferredZone(one.instance()),
                usualShare,
                candidates.stream().filter(isLocal).toList());
        double factor = share(candidates, isLocal) / share(local, isLocal);
        return Stream.concat(
                        local.stream()
                                .map(one -> new WeightedInstance(one.instance(), one.share() * factor, one.stats())),
                        candidates.stream().filter(isLocal.negate()))
                .toList();
    }

    /**
     * Prefers some instances. The other instances receive only the calls that exceed the preferred capacity.
     *
     * @param usualShare the total weight of the preferred instances when all are available
     */
    private static List<WeightedInstance> prefer(
            Predicate<WeightedInstance> isPreferred, double usualShare, List<WeightedInstance> candidates) {
        double own = share(candidates, isPreferred);
        double others = share(candidates, isPreferred.negate());
        double keptShare = usualShare == 0 ? 0 : Math.min(1, FailoverPolicy.MAX_LOAD_FACTOR * own / usualShare);
        if (keptShare == 0 || others == 0) {
            return candidates;
        }
        double factor = (1 - keptShare) / keptShare * own / others;
        return candidates.stream()
                .map(one -> isPreferred.test(one)
                        ? one
                        : new WeightedInstance(one.instance(), one.share() * factor, one.stats()))
                .filter(one -> one.share() > 0)
                .toList();
    }

    private static double share(List<WeightedInstance> candidates, Predicate<WeightedInstance> filter) {
        return candidates.stream()
                .filter(filter)
                .mapToDouble(WeightedInstance::share)
                .sum();
    }

    private boolean isInPreferredZone(ServiceInstance instance) {
        return instance.attributes().zone().equals(options.zone());
    }

    void failed(WeightedInstance instance) {
        OutlierDetectionOptions outlierDetection = options.outlierDetection();
        metrics.accept(DiscoveryMeter.FAILURES);
        boolean isPreserved =
                cachedPool.snapshot().preserved().contains(instance.instance().id());
        if (instance.stats().callFailed() >= (isPreserved ? 1 : outlierDetection.consecutiveFailures())
                && outlierDetection.consecutiveFailures() > 0) {
            eject(instance, outlierDetection, System.nanoTime());
        }
    }

    private synchronized void eject(WeightedInstance instance, OutlierDetectionOptions outlierDetection, long nanos) {
        ServiceSnapshot snapshot = cachedPool.snapshot();
        long ejected = callStats.entrySet().stream()
                .filter(entry -> entry.getValue().isEjected(nanos)
                        && !snapshot.preserved().contains(entry.getKey()))
                .count();
        boolean isPreserved = snapshot.preserved().contains(instance.instance().id());
        if (isPreserved
                || ejected + 1
                        <= outlierDetection.maxEjectedShare()
                                * (snapshot.size() - snapshot.preserved().size())) {
            instance.stats().eject(nanos, outlierDetection.baseEjectionTime().toNanos());
            metrics.accept(DiscoveryMeter.EJECTIONS);
            rebuildPool(snapshot, nanos);
        }
    }

    @Override
    public String toString() {
        return "ServiceLoadBalancer, " + source.get();
    }
}
