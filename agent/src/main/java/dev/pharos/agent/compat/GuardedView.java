package dev.pharos.agent.compat;

import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.recipes.cache.PrefixSnapshot;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The services of one site as the Java client sees them, with case-insensitive names. Belongs to the event
 * loop.
 *
 * <p>Consul and Eureka clients trust an empty list, but keep their previous list after an error. {@link #current}
 * therefore fails while the view is unreliable: before the first response, without a usable link, or when it is too
 * old.
 *
 * <p>The catalog's snapshots are immutable. The view compares the newest one with the last that it has seen, by
 * identity, so the listener gets any number of updates as one change.
 */
public final class GuardedView {
    /** A watch is confirmed far more often, so the cluster is unavailable if the view is older. */
    private static final Duration STALE_AFTER = Duration.ofSeconds(15);

    /** The copy on disk may be older than what clients have seen, so startup waits this long for the cluster. */
    private static final long START_SECONDS = 3;

    private static final long SYNC_SECONDS = 3;

    /** Gets the changes on the event loop. */
    @FunctionalInterface
    public interface Listener {
        /**
         * Gets the changed names in lower case, each with the services that have such a name; none if they are gone.
         */
        void onChange(Map<String, List<ServiceSnapshot>> changed);
    }

    private final ServiceCatalog catalog;
    private final Duration maxAge;
    private final Executor loop;
    private final Listener listener;
    private final CompletableFuture<?> started;
    private final Map<String, Map<String, ServiceSnapshot>> spellings = new HashMap<>();
    private @Nullable Map<String, ServiceSnapshot> seen;

    GuardedView(ServiceCatalog catalog, Duration maxAge, Executor loop, Listener listener) {
        this.catalog = catalog;
        this.maxAge = maxAge;
        this.loop = loop;
        this.listener = listener;
        this.started = catalog.ready()
                .completeOnTimeout(Map.of(), START_SECONDS, TimeUnit.SECONDS)
                .thenRunAsync(this::follow, loop);
    }

    private void follow() {
        Subscription unused = catalog.addListener(update -> {
            try {
                loop.execute(this::catchUp);
            } catch (RejectedExecutionException closed) {
                // The agent closes its APIs before the catalog.
            }
        });
    }

    public static String fold(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the divisor for a service's weights in Consul and Eureka, whose default weight is 1. The weights are not
     * divided if that would change their proportions.
     */
    public static int weightUnit(Collection<ServiceInstance> instances) {
        int usual = ServiceInstance.DEFAULT_WEIGHT;
        return instances.stream().allMatch(instance -> instance.weight() % usual == 0) ? usual : 1;
    }

    /** Completes on the event loop when the listener has all changes. Fails if the view can't be trusted. */
    public CompletableFuture<Void> current() {
        return started.thenRun(() -> {
            String problem = catchUp();
            if (!problem.isEmpty()) {
                throw new HttpStatusException(
                        503,
                        "the agent has no usable copy of the registry: " + problem
                                + (catalog.rejection().isPresent() ? "; the cluster rejects the agent's own user" : "")
                                + "; see the agent's log for details");
            }
        });
    }

    /** Passes pending changes to the listener. Returns why the view is unusable, or an empty string. */
    private String catchUp() {
        if (!catalog.isReady() && catalog.cachedServices().isEmpty()) {
            return "the cluster has not responded yet";
        }
        Map<String, ServiceSnapshot> now = catalog.services();
        // A copy is emptied before its link is reported as dropped, and filled after it is usable.
        Optional<SiteShare> source = catalog.source();
        if (source.isPresent()
                && (now.isEmpty()
                        || source.get().link().filter(SiteLink::isUsable).isEmpty())) {
            return "no working link imports services from the site "
                    + source.get().site();
        }
        if (catalog.age().compareTo(maxAge) > 0) {
            return "the cluster last responded " + catalog.age().toSeconds() + " s ago";
        }
        if (now != seen) {
            Map<String, ServiceSnapshot> before = seen;
            // Set first, because the queries that the listener wakes come back here.
            seen = now;
            try {
                listener.onChange(differences(Objects.requireNonNullElse(before, Map.of()), now));
            } catch (RuntimeException failure) {
                seen = before;
                throw failure;
            }
        }
        return "";
    }

    private Map<String, List<ServiceSnapshot>> differences(
            Map<String, ServiceSnapshot> before, Map<String, ServiceSnapshot> now) {
        Map<String, List<ServiceSnapshot>> changed = new HashMap<>();
        Stream.concat(before.keySet().stream(), now.keySet().stream())
                .filter(name -> before.get(name) != now.get(name))
                .forEach(name -> {
                    Map<String, ServiceSnapshot> same = spellings.computeIfAbsent(fold(name), first -> new TreeMap<>());
                    same.compute(name, (key, previous) -> now.get(name));
                    changed.put(fold(name), List.copyOf(same.values()));
                    spellings.remove(fold(name), Map.of());
                });
        return changed;
    }

    /** Completes on the event loop when the view has all earlier writes. Fails if the cluster doesn't respond. */
    public CompletableFuture<Void> sync() {
        return catalog.syncAsync()
                .orTimeout(SYNC_SECONDS, TimeUnit.SECONDS)
                .whenCompleteAsync((done, failure) -> {}, loop);
    }

    /** Provides read-your-writes consistency while the cluster is available. Never fails. Thread-safe. */
    public CompletableFuture<Void> afterWrite() {
        return sync().exceptionally(unavailable -> null);
    }

    /** Returns for how long the cluster has been unavailable; zero if it isn't. Thread-safe. */
    public Duration outageDuration() {
        Duration age = catalog.age();
        return age.compareTo(STALE_AFTER) > 0 || !catalog.isReady() ? age : Duration.ZERO;
    }

    /** Returns the keys behind the view, without overrides, failover and preserved instances. */
    public PrefixSnapshot keys() {
        return catalog.rawSnapshot();
    }
}
