package dev.pharos.discovery.catalog;

import com.google.common.collect.Maps;
import dev.pharos.discovery.model.InternalSnapshots;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.FailoverPolicy;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Reachability;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Self-preservation of one service (Eureka's term), which is the one rule for lost instances on all paths. If many
 * instances are lost at the same moment, or the last one is lost and still accepts connections, they are kept. It is
 * likelier that they could not reach the registry than that all of them died.
 *
 * <p>An instance is not kept if it was unavailable before it was lost, which includes a crash that the registry has
 * noticed, or if its address has refused a connection. It then returns only through its own registration.
 *
 * <pre>
 *   registered --not available, or has refused a connection--&gt; removed
 *     |
 *     +--lost--&gt; missing --few in the window--&gt; removed
 *                   |
 *                   +--too many, or the last--&gt; preserved --registered again--&gt; registered
 *                                     +--refuses a connection, or an operator takes it out--&gt; removed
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

    private final SuspectTracker suspects = new SuspectTracker();
    /** Whether the current losses have been a mass loss. */
    private boolean wasMassLoss;
    /** Whether the settings were deleted together with the instances, and are kept as long as those are. */
    private boolean areSettingsLost;

    private static final class LostInstance {
        final ServiceInstance instance;
        final long bytes;
        final long lostAtNanos;
        /** Whether it may be kept as the last instance of its service. */
        boolean mayBeLast;
        /** Whether it stays removed, for example because it was lost before a mass loss. */
        boolean isConfirmed;

        boolean isEvaluated;
        boolean hasAccepted;

        LostInstance(ServiceInstance instance, long lostAtNanos, boolean mayBeLast) {
            this.instance = instance;
            this.bytes = DiscoveryJsonCodec.heapBytes(instance);
            this.lostAtNanos = lostAtNanos;
            this.mayBeLast = mayBeLast;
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

    SuspectTracker suspects() {
        return suspects;
    }

    /** Releases the memory of the lost instances. */
    void close() {
        memory.close();
    }

    void applySettings(ServiceSettings settings) {
        areSettingsLost = settings.values().isEmpty()
                && hasLosses()
                && snapshot.size() == snapshot.preserved().size();
        if (!areSettingsLost) {
            snapshot = snapshot.with(settings);
        }
    }

    void setTruncated(boolean isTruncated) {
        if (isTruncated != snapshot.isTruncated()) {
            snapshot = InternalSnapshots.withTruncated(snapshot, isTruncated);
        }
    }

    /** Records that an override was written for an instance that is not registered. */
    void onAbsentOverride(long revision) {
        snapshot = InternalSnapshots.withAbsentOverride(snapshot, revision);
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
        suspects.onRegistered(instance, nowNanos);
    }

    /** @param mayBeLast false if the key was deleted on purpose, so that only a mass loss keeps the instance */
    void remove(String id, boolean mayBeLast, long nowNanos) {
        recentlyAdded.remove(id);
        if (!losses.containsKey(id)) {
            snapshot.find(id)
                    .flatMap(shown -> suspects.unlessRefused(shown, refusalNanos(), nowNanos))
                    .filter(ServiceInstance::isAvailable)
                    .ifPresent(instance -> recordLoss(new LostInstance(instance, nowNanos, mayBeLast), nowNanos));
            suspects.forget(id);
            snapshot = snapshot.without(id);
        }
    }

    /** A loss follows a crash within one TTL. An older refusal may stem from the start of the instance. */
    private long refusalNanos() {
        return Math.max(options.window().toNanos(), RENEWALS_PER_TTL * spreadNanos);
    }

    private void recordLoss(LostInstance loss, long nowNanos) {
        if (nowNanos - lastLossNanos > Math.max(MIN_SPREAD_NANOS, spreadNanos)) {
            losses.forEach((id, earlier) ->
                    earlier.isConfirmed |= !snapshot.preserved().contains(id));
            forgottenLosses = losses.isEmpty() ? 0 : forgottenLosses;
        }
        lastLossNanos = nowNanos;

        if (memory.tryCharge(loss.bytes)) {
            lostBytes += loss.bytes;
            losses.put(loss.instance.id(), loss);
        } else {
            forgottenLosses++;
        }
    }

    /** Restores the losses of an earlier run, except for the instances that are registered. */
    void restoreLosses(ServiceSnapshot lost, long lostAtNanos) {
        for (ServiceInstance instance : lost.instances()) {
            if (snapshot.find(instance.id()).isEmpty()) {
                losses.putIfAbsent(instance.id(), new LostInstance(instance, lostAtNanos, true));
            }
        }
        if (snapshot.isEmpty()) {
            snapshot = snapshot.with(lost.settings());
            areSettingsLost = true;
        }
    }

    /** Removes an instance that is certainly gone. */
    void discard(String id) {
        suspects.forget(id);
        losses.remove(id);
        snapshot = snapshot.without(id);
    }

    /**
     * Stops preserving a lost instance if the condition holds. It still counts among the losses, so that the other
     * instances stay preserved.
     */
    void confirmLossIf(String id, Predicate<ServiceInstance> condition) {
        LostInstance loss = losses.get(id);
        if (loss != null && condition.test(loss.instance)) {
            loss.isConfirmed = true;
            snapshot = snapshot.without(id);
        }
    }

    /** Returns a registered or lost instance. */
    Optional<ServiceInstance> find(String id) {
        return Optional.ofNullable(losses.get(id)).map(loss -> loss.instance).or(() -> snapshot.find(id));
    }

    /** Takes the result of a probe, unless another process has registered the ID meanwhile. */
    void onProbed(ServiceInstance probed, Reachability result, long nowNanos) {
        String id = probed.id();
        boolean isCurrent = find(id).filter(known -> known.registeredAt().equals(probed.registeredAt())
                        && known.host().equals(probed.host())
                        && known.ports().equals(probed.ports()))
                .isPresent();
        LostInstance loss = losses.get(id);
        if (!isCurrent) {
            return;
        }
        if (result == Reachability.REFUSES && loss == null) {
            suspects.onRefused(id, nowNanos);
        } else if (result == Reachability.REFUSES) {
            discard(id);
        } else if (loss != null) {
            loss.hasAccepted |= result == Reachability.ACCEPTS;
            loss.mayBeLast &= loss.hasAccepted;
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
        Predicate<LostInstance> isLast = hasLosses() && needsLastInstances(current)
                ? loss -> loss.mayBeLast && (!loss.isEvaluated || isPreserved(loss))
                : loss -> false;
        boolean isMassLoss = isMassLoss(current);
        List.copyOf(losses.values()).stream()
                .filter(loss -> nowNanos - loss.lostAtNanos
                        > (isMassLoss || isLast.test(loss)
                                ? current.maxDuration().toNanos()
                                : window))
                .forEach(loss -> discard(loss.instance.id()));
        long remaining = losses.values().stream().mapToLong(loss -> loss.bytes).sum();
        memory.release(lostBytes - remaining);
        lostBytes = remaining;
        preserve(isMassLoss(current), isLast);
        if (areSettingsLost && snapshot.preserved().isEmpty()) {
            snapshot = snapshot.with(ServiceSettings.EMPTY);
            areSettingsLost = false;
        }
        snapshot = suspects.avoidSuspects(snapshot);
        suspects.scheduleProbes(
                Maps.filterValues(losses, loss -> !loss.isConfirmed).keySet(), nowNanos);
    }

    /** After a mass loss, the instances that have not returned yet stay until the end of the window. */
    private void preserve(boolean isMassLoss, Predicate<LostInstance> isLast) {
        wasMassLoss = isMassLoss || (wasMassLoss && hasLosses());
        for (LostInstance loss : losses.values()) {
            boolean isKept = !loss.isConfirmed && (isMassLoss || isLast.test(loss));
            if (isKept && !isPreserved(loss)) {
                snapshot = snapshot.withPreserved(loss.instance);
            } else if (!isKept && !wasMassLoss && isPreserved(loss)) {
                snapshot = snapshot.without(loss.instance.id());
            }
            loss.isEvaluated = true;
        }
    }

    private boolean isPreserved(LostInstance loss) {
        return snapshot.preserved().contains(loss.instance.id());
    }

    /**
     * Returns whether calls have nowhere else to go: no registered instance is available, and there is no other site.
     */
    private boolean needsLastInstances(SelfPreservationOptions current) {
        return current.maxLostShare() < 1
                && !suspects.hasSuspects()
                && snapshot.available().size() == snapshot.preserved().size()
                && !FailoverPolicy.of(snapshot.settings()).usesOtherSites();
    }

    private boolean isMassLoss(SelfPreservationOptions current) {
        int lost = losses.size() + forgottenLosses - recentlyAdded.size();
        int present = snapshot.size() - snapshot.preserved().size();
        return lost > current.toleratedLosses()
                && lost > current.maxLostShare() * (present + losses.size() + forgottenLosses);
    }
}
