package dev.pharos.agent.compat.eureka;

import dev.pharos.agent.compat.CompatibilityServer;
import dev.pharos.agent.compat.GuardedView;
import dev.pharos.agent.compat.User;
import dev.pharos.agent.compat.eureka.EurekaInstance.EurekaStatus;
import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The instances of the guarded view by application, and their recent changes. Belongs to the event loop.
 *
 * <p>A client applies the delta, counts its instances by status, and fetches the full list if the counts differ from
 * ours. What the agent finds at its start counts as added. A client then has too many instances exactly if it has
 * missed a deletion.
 */
final class EurekaApplications {
    static final Duration DELTA_TIME = Duration.ofMinutes(3);

    /** The service's setting with the virtual addresses that it may have in a cluster with users. */
    static final String ADDRESSES = "eureka-vips";

    private static final int ENTRY_BYTES = 4000;

    /** Escaping can make an instance several times as long as its record, so long instances are rendered each time. */
    private static final int MAX_KEPT_LENGTH = 4096;

    /** @param addresses the virtual addresses that an instance may have in addition to its name; empty for any */
    private record Rules(int unit, Optional<Set<String>> addresses) {}

    /** An instance, which is rendered once for each format. Thread-safe. */
    static final class Entry {
        final ServiceInstance source;
        final EurekaStatus status;
        final String app;
        private final Rules rules;
        private final boolean isDeleted;
        private volatile @Nullable String json;
        private volatile @Nullable String xml;
        private final Map<String, String> addresses;

        private Entry(ServiceInstance source, Rules rules, boolean isDeleted) {
            this.source = source;
            this.rules = rules;
            this.isDeleted = isDeleted;
            EurekaInstance shown = shown();
            this.status = shown.status();
            this.app = shown.app();
            this.addresses = shown.addresses();
        }

        /** A tree of JSON takes ten times the memory of its text, so it isn't kept. */
        private EurekaInstance shown() {
            EurekaInstance full = EurekaInstance.of(source, rules.unit());
            EurekaInstance shown = rules.addresses().map(full::limitedTo).orElse(full);
            return isDeleted ? shown.with("actionType", "DELETED") : shown;
        }

        /** @param field {@code vipAddress} or {@code secureVipAddress}, which are lists with commas */
        boolean hasAddress(String field, String name) {
            return Stream.of(addresses.getOrDefault(field, "").split(",")).anyMatch(name::equalsIgnoreCase);
        }

        private long bytes() {
            return ENTRY_BYTES + 3 * DiscoveryJsonCodec.heapBytes(source);
        }

        String json() {
            String text = json;
            if (text == null) {
                text = shown().json().toString();
                json = text.length() <= MAX_KEPT_LENGTH ? text : null;
            }
            return text;
        }

        String xml() {
            String text = xml;
            if (text == null) {
                text = EurekaXml.write("instance", shown().json());
                xml = text.length() <= MAX_KEPT_LENGTH ? text : null;
            }
            return text;
        }
    }

    /** @param version the version of its last change */
    record Application(List<ServiceSnapshot> spellings, List<Entry> instances, long version) {
        static final Application NONE = new Application(List.of(), List.of(), 0);
    }

    /**
     * An immutable state.
     *
     * @param byName in lower case
     * @param changed the last state of each instance that has changed recently
     */
    record State(Map<String, Application> byName, List<Entry> changed, boolean hasAllChanges, long version) {
        Stream<Entry> instances() {
            return byName.values().stream().flatMap(application -> application.instances().stream());
        }

        /** Returns a delta for a client that may have missed any change. */
        Stream<Entry> everything() {
            return Stream.concat(changed.stream().filter(entry -> entry.isDeleted), instances());
        }
    }

    private record Change(Entry entry, long atNanos) {}

    private final GuardedView view;
    private final Map<String, Application> byName = new HashMap<>();

    /** By application and id, the oldest first. */
    private final Map<List<String>, Change> changes = new LinkedHashMap<>();

    private final AtomicLong changedBytes = new AtomicLong();

    /** Until this time, the delta lacks a change that was dropped to save memory. */
    private long incompleteUntil = System.nanoTime();

    private boolean hasUsers;
    private long version;
    private State state = new State(Map.of(), List.of(), true, 0);

    EurekaApplications(CompatibilityServer server) {
        server.memory().budget().measure("eureka-changes", AgentMemoryPlan.EUREKA_CHANGE_BYTES, changedBytes::get);
        this.view = server.follow(server.registry().site(), this::onChange).orElseThrow();
    }

    GuardedView view() {
        return view;
    }

    /** Fails if the view can't be trusted. */
    CompletableFuture<State> current(User user) {
        return view.current().thenApply(ready -> {
            if (hasUsers == user.isGuest()) {
                hasUsers = !user.isGuest();
                onChange(byName.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, each -> each.getValue().spellings())));
            }
            forgetOldChanges();
            if (state.version() != version) {
                state = new State(
                        new HashMap<>(byName),
                        changes.values().stream().map(Change::entry).toList(),
                        System.nanoTime() - incompleteUntil >= 0,
                        version);
            }
            return state;
        });
    }

    /** Returns the virtual addresses, in lower case, that the settings of a service allow. */
    Set<String> allowedAddresses(String name) {
        return allowedAddresses(byName.getOrDefault(name, Application.NONE).spellings());
    }

    private static Set<String> allowedAddresses(List<ServiceSnapshot> spellings) {
        return spellings.stream()
                .flatMap(snapshot -> snapshot.settings().get(ADDRESSES).stream())
                .flatMap(list -> Stream.of(GuardedView.fold(list).split(",")))
                .collect(Collectors.toSet());
    }

    private void forgetOldChanges() {
        for (Iterator<Change> oldest = changes.values().iterator(); oldest.hasNext(); version++) {
            Change change = oldest.next();
            long endsAt = change.atNanos() + DELTA_TIME.toNanos();
            if (System.nanoTime() - endsAt < 0 && changedBytes.get() <= AgentMemoryPlan.EUREKA_CHANGE_BYTES) {
                return;
            }
            oldest.remove();
            changedBytes.addAndGet(-change.entry().bytes());
            incompleteUntil = endsAt;
        }
    }

    private void onChange(Map<String, List<ServiceSnapshot>> changed) {
        version++;
        changed.forEach(this::update);
        forgetOldChanges();
    }

    private void update(String name, List<ServiceSnapshot> spellings) {
        Map<String, Entry> before = new HashMap<>();
        byName.getOrDefault(name, Application.NONE).instances().forEach(entry -> before.put(entry.source.id(), entry));
        Map<String, ServiceInstance> instances = new TreeMap<>();
        spellings.forEach(snapshot -> snapshot.instances().forEach(instance -> instances.put(instance.id(), instance)));
        Rules rules = new Rules(
                GuardedView.weightUnit(instances.values()),
                hasUsers ? Optional.of(allowedAddresses(spellings)) : Optional.empty());
        List<Entry> after = new ArrayList<>();
        for (ServiceInstance instance : instances.values()) {
            Entry old = before.remove(instance.id());
            after.add(
                    old != null && old.source.equals(instance) && old.rules.equals(rules)
                            ? old
                            : note(name, new Entry(instance, rules, false)));
        }
        before.values().forEach(gone -> note(name, new Entry(gone.source, gone.rules, true)));
        byName.compute(
                name, (same, previous) -> spellings.isEmpty() ? null : new Application(spellings, after, version));
    }

    private Entry note(String name, Entry entry) {
        List<String> key = List.of(name, entry.source.id());
        Change replaced = changes.remove(key);
        changedBytes.addAndGet(
                entry.bytes() - (replaced == null ? 0 : replaced.entry().bytes()));
        changes.put(key, new Change(entry, System.nanoTime()));
        return entry;
    }
}
