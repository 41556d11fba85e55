package dev.pharos.discovery.catalog;

import com.google.common.collect.Sets;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.Presence;
import dev.pharos.formats.registry.ServiceInstance;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The instances of one service whose process may have ended: which of them are suspect, which have refused a
 * connection, and which should be probed next. Not thread-safe. The time is passed in.
 */
final class SuspectTracker {
    private static final long FIRST_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** A refusal and a suspicion that are this close together have the same cause. */
    private static final long SAME_CRASH_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** If not all suspects can be avoided, each consumer avoids others, so that the load stays even. */
    private final long seed = ThreadLocalRandom.current().nextLong();
    /** The available instances that the registry suspects, as it describes them. */
    private final Map<String, ServiceInstance> suspects = new HashMap<>();
    /** When registered instances last refused a connection. That of a suspect is kept, because it is final. */
    private final Map<String, Long> refusals = new HashMap<>();

    private final Map<String, NextProbe> schedule = new HashMap<>();
    private final Set<String> due = new LinkedHashSet<>();

    private record NextProbe(long atNanos, long intervalNanos) {}

    void onRegistered(ServiceInstance instance, long nowNanos) {
        String id = instance.id();
        if (Presence.of(instance) != Presence.SUSPECT || !instance.isAvailable()) {
            forget(id);
        } else if (suspects.put(id, instance) == null && !hasRefusedWithin(id, SAME_CRASH_NANOS, nowNanos)) {
            refusals.remove(id);
        }
    }

    void onRefused(String id, long nowNanos) {
        refusals.put(id, nowNanos);
    }

    private boolean hasRefusedWithin(String id, long nanos, long nowNanos) {
        Long refusedAt = refusals.get(id);
        return refusedAt != null && nowNanos - refusedAt <= nanos;
    }

    /** Returns the registry's description of an instance, unless it is known to be dead. */
    Optional<ServiceInstance> unlessRefused(ServiceInstance shown, long windowNanos, long nowNanos) {
        String id = shown.id();
        return hasRefusedWithin(id, suspects.containsKey(id) ? Long.MAX_VALUE : windowNanos, nowNanos)
                ? Optional.empty()
                : Optional.of(suspects.getOrDefault(id, shown));
    }

    void forget(String id) {
        suspects.remove(id);
        refusals.remove(id);
        schedule.remove(id);
        due.remove(id);
    }

    boolean hasSuspects() {
        return !suspects.isEmpty();
    }

    /**
     * Takes the calls away from the suspects that have refused a connection, and from others up to half of the service.
     * If all instances are suspect, the cause is probably a proxy, and none is better than another.
     */
    ServiceSnapshot avoidSuspects(ServiceSnapshot snapshot) {
        if (suspects.isEmpty()) {
            return snapshot;
        }
        long trusted = snapshot.available().stream()
                .filter(one ->
                        !suspects.containsKey(one.id()) && !snapshot.preserved().contains(one.id()))
                .count();
        Set<String> unconfirmed = Sets.difference(suspects.keySet(), refusals.keySet());
        Set<String> avoided = unconfirmed.stream()
                .sorted(Comparator.comparingLong(id -> new SplittableRandom(seed ^ id.hashCode()).nextLong()))
                .limit(trusted == 0 ? 0 : (trusted + unconfirmed.size()) / 2)
                .collect(Collectors.toSet());
        ServiceSnapshot result = snapshot;
        for (ServiceInstance suspect : suspects.values()) {
            Presence verdict = refusals.containsKey(suspect.id())
                    ? Presence.CRASHED
                    : avoided.contains(suspect.id()) ? Presence.AVOIDED : Presence.SUSPECT;
            if (Presence.of(snapshot.find(suspect.id()).orElseThrow()) != verdict) {
                result = result.with(verdict.applyTo(suspect));
            }
        }
        return result;
    }

    /** Plans the probes of the suspects and the given lost instances, at growing intervals. */
    void scheduleProbes(Set<String> lost, long nowNanos) {
        Set<String> doubted = Sets.union(lost, Sets.difference(suspects.keySet(), refusals.keySet()));
        due.removeIf(id -> schedule.containsKey(id) && !doubted.contains(id));
        schedule.keySet().removeIf(id -> !doubted.contains(id));
        for (String id : doubted) {
            NextProbe next = schedule.getOrDefault(id, new NextProbe(nowNanos, FIRST_INTERVAL_NANOS));
            if (nowNanos - next.atNanos() >= 0) {
                due.add(id);
                schedule.put(
                        id,
                        new NextProbe(
                                nowNanos + next.intervalNanos(),
                                Math.min(2 * next.intervalNanos(), MAX_INTERVAL_NANOS)));
            }
        }
    }

    /** Plans one probe, because a call could not connect. */
    void probeSoon(String id, long nowNanos) {
        if (!hasRefusedWithin(id, FIRST_INTERVAL_NANOS, nowNanos)) {
            due.add(id);
        }
    }

    boolean hasDueProbes() {
        return !due.isEmpty();
    }

    Optional<String> takeDueProbe() {
        Optional<String> next = due.stream().findFirst();
        next.ifPresent(due::remove);
        return next;
    }
}
