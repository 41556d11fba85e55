package dev.pharos.discovery.catalog;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.wire.internal.FairBudget.Account;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Self-preservation of one service (Eureka's term): if many instances of a service are lost at the same moment, it
 * keeps them. It is likelier that the instances, or the registry, couldn't be reached than that all of them died. An
 * instance is removed at once if it wasn't available before it was lost, if it was replaced, or if it refuses
 * connections.
 *
 * <pre>
 *   registered --not available--&gt; removed
 *     |
 *     +--lost--&gt; missing --few in the window--&gt; removed
 *                   |
 *                   +--too many--&gt; preserved --registered again--&gt; registered
 *                                     +--refuses connections, or an operator takes it out--&gt; removed
 *                                     +--the others came back, or the hold time is over--&gt; removed
 * </pre>
 *
 * The leases of instances that were cut off together expire one after the other, so the first of them are removed
 * before there are too many. These are then preserved as well. Instances that were lost earlier stay removed, but count
 * among the losses. Leases are renewed after each third of their TTL, so such expirations are at most a third of the
 * TTL apart.
 *
 * <p>Not thread-safe. The time is passed in.
 */
final class SelfPreservation {
    /** Losses within this time have the same cause, however short the leases are. */
    private static final long MIN_SPREAD_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int RENEWALS_PER_TTL = 3;

    private final SelfPreservationOptions options;
    /** A service that keeps replacing its instances must not fill the memory with lost ones. */
    private final Account memory;

    private long lostBytes;

    /** The losses that exceeded the memory budget. They cannot be preserved, but they count. */
    private int forgottenLosses;

    private ServiceSnapshot snapshot = ServiceSnapshot.EMPTY;
    /** Instances that were lost within the window, or are preserved. */
    private final Map<String, LostInstance> losses = new LinkedHashMap<>();
    /** When new instances were registered, for those within the window. They replace lost ones. */
    private final Map<String, Long> recentlyAdded = new HashMap<>();
    /** Whether the first evaluation is over. Instances that were registered before it replace none. */
    private boolean isInitialized;

    /** When the latest loss happened. */
    private long lastLossNanos;

    /** The leases of instances that were cut off together expire within this time; 0 if the TTL isn't known. */
    private long spreadNanos;

    /** @param isConfirmed whether it stays removed, for example because it was lost before a mass loss */
    private record LostInstance(ServiceInstance instance, long bytes, long lostAtNanos, boolean isConfirmed) {
        LostInstance(ServiceInstance instance, long lostAtNanos) {
            this(instance, DiscoveryJsonCodec.heapBytes(instance), lostAtNanos, false);
        }

        LostInstance confirmed() {
            return new LostInstance(instance, bytes, lostAtNanos, true);
        }
    }

    SelfPreservation(SelfPreservationOptions options, Account memory) {
        this.memory = memory;
        this.options = options;
    }

    ServiceSnapshot snapshot() {
        return snapshot;
    }

    /** Sets the revision of the snapshot, and returns the snapshot. */
    ServiceSnapshot setRevision(long revision) {
        snapshot = snapshot.withRevision(revision);
        return snapshot;
    }

    boolean hasLosses() {
        return !losses.isEmpty();
    }

    /** Releases the memory of the lost instances. */
    void close() {
        memory.close();
    }

    void applySettings(ServiceSettings settings) {
        snapshot = snapshot.with(settings);
    }

    void setTruncated(boolean isTruncated) {
        if (isTruncated != snapshot.isTruncated()) {
            snapshot = snapshot.withTruncated(isTruncated);
        }
    }

    /** Sets the TTL of the instances' leases: the longer it is, the further apart the leases expire. */
    void setLeaseTtl(Duration ttl) {
        spreadNanos = ttl.toNanos() / RENEWALS_PER_TTL;
    }

    /** Adds or replaces a registered instance. */
    void put(ServiceInstance instance, long nowNanos) {
        boolean isNew = losses.remove(instance.id()) == null
                && snapshot.find(instance.id()).isEmpty();
        if (isNew && forgottenLosses > 0) {
            forgottenLosses--;
        } else if (isNew && isInitialized) {
            recentlyAdded.put(instance.id(), nowNanos);
        }
        snapshot = snapshot.with(instance);
    }

    void remove(String id, long nowNanos) {
        recentlyAdded.remove(id);
        if (!losses.containsKey(id)) {
            snapshot.find(id)
                    .filter(ServiceInstance::isAvailable)
                    .ifPresent(instance -> recordLoss(instance, nowNanos));
            snapshot = snapshot.without(id);
        }
    }

    private void recordLoss(ServiceInstance instance, long nowNanos) {
        if (nowNanos - lastLossNanos > Math.max(MIN_SPREAD_NANOS, spreadNanos)) {
            losses.replaceAll((id, loss) -> snapshot.preserved().contains(id) ? loss : loss.confirmed());
            forgottenLosses = losses.isEmpty() ? 0 : forgottenLosses;
        }
        lastLossNanos = nowNanos;
        LostInstance loss = new LostInstance(instance, nowNanos);
        if (memory.tryCharge(loss.bytes())) {
            lostBytes += loss.bytes();
            losses.put(instance.id(), loss);
        } else {
            forgottenLosses++;
        }
    }

    /** Restores a loss of an earlier run, unless the instance is registered. */
    void restoreLoss(ServiceInstance instance, long lostAtNanos) {
        if (snapshot.find(instance.id()).isEmpty()) {
            losses.putIfAbsent(instance.id(), new LostInstance(instance, lostAtNanos));
        }
    }

    /** Removes an instance that is certainly gone. */
    void discard(String id) {
        losses.remove(id);
        snapshot = snapshot.without(id);
    }

    /**
     * Stops preserving a lost instance if the condition holds. It still counts among the losses, so that the other
     * instances stay preserved.
     */
    void confirmLossIf(String id, Predicate<ServiceInstance> condition) {
        LostInstance loss = losses.get(id);
        if (loss != null && condition.test(loss.instance())) {
            losses.put(id, loss.confirmed());
            snapshot = snapshot.without(id);
        }
    }

    /** Removes an instance that refuses connections, unless it was registered again meanwhile. */
    void onConnectionRefused(ServiceInstance instance) {
        LostInstance loss = losses.get(instance.id());
        if (loss != null && loss.instance().equals(instance)) {
            discard(instance.id());
        }
    }

    /**
     * Decides which lost instances are preserved and which are removed. To be called after each batch of changes, and
     * periodically while {@link #hasLosses}.
     */
    void evaluate(long nowNanos) {
        isInitialized = true;
        SelfPreservationOptions current = options.withSettings(snapshot.settings());
        long window = Math.max(current.window().toNanos(), spreadNanos);
        recentlyAdded.values().removeIf(registeredAt -> nowNanos - registeredAt > window);
        long keepNanos = isMassLoss(current) ? current.holdTime().toNanos() : window;
        losses.values().removeIf(loss -> {
            boolean isExpired = nowNanos - loss.lostAtNanos() > keepNanos;
            if (isExpired) {
                snapshot = snapshot.without(loss.instance().id());
            }
            return isExpired;
        });
        long remaining = losses.values().stream().mapToLong(LostInstance::bytes).sum();
        memory.release(lostBytes - remaining);
        lostBytes = remaining;
        if (isMassLoss(current)) {
            losses.values().stream()
                    .filter(loss -> !loss.isConfirmed()
                            && !snapshot.preserved().contains(loss.instance().id()))
                    .forEach(loss -> snapshot = snapshot.withPreserved(loss.instance()));
        }
    }

    private boolean isMassLoss(SelfPreservationOptions current) {
        int lost = losses.size() + forgottenLosses - recentlyAdded.size();
        int present = snapshot.size() - snapshot.preserved().size();
        return lost > current.toleratedLosses()
                && lost > current.maxLostShare() * (present + losses.size() + forgottenLosses);
    }
}
