package dev.pharos.agent.eureka;

import dev.pharos.agent.front.Front;
import dev.pharos.agent.front.GuardedView;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.wire.registry.ServiceInstance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The instances of the guarded view by application, and their recent changes. Belongs to the event loop.
 *
 * <p>A client applies the delta, counts its instances by status, and fetches all if the counts differ from ours. What
 * the agent finds at its start counts as added. A client then has too many instances exactly if it has missed a
 * deletion.
 */
final class Applications {
    static final Duration DELTA_TIME = Duration.ofMinutes(3);

    private static final int MAX_CHANGES = 50_000;

    /** An instance, which is rendered once for each format. Thread-safe. */
    static final class Entry {
        final ServiceInstance source;
        final EurekaStatus status;
        final String app;
        private final int unit;
        private final boolean isDeleted;
        private volatile @Nullable String json;
        private volatile @Nullable String xml;
        private final Map<String, String> addresses;

        private Entry(ServiceInstance source, int unit, boolean isDeleted) {
            this.source = source;
            this.unit = unit;
            this.isDeleted = isDeleted;
            EurekaInstance shown = shown();
            this.status = shown.status();
            this.app = shown.app();
            this.addresses = shown.addresses();
        }

        /** A tree of JSON takes ten times the memory of its text, so it isn't kept. */
        private EurekaInstance shown() {
            EurekaInstance shown = EurekaInstance.of(source, unit);
            return isDeleted ? shown.with("actionType", "DELETED") : shown;
        }

        /** @param field {@code vipAddress} or {@code secureVipAddress}, which are lists with commas */
        boolean hasAddress(String field, String name) {
            return Stream.of(addresses.getOrDefault(field, "").split(",")).anyMatch(name::equalsIgnoreCase);
        }

        String json() {
            String text = json;
            if (text == null) {
                text = shown().json().toString();
                json = text;
            }
            return text;
        }

        String xml() {
            String text = xml;
            if (text == null) {
                text = EurekaXml.write("instance", shown().json());
                xml = text;
            }
            return text;
        }
    }

    /** @param version that of its last change */
    record Application(List<Entry> instances, long version) {}

    /**
     * An immutable state.
     *
     * @param byName in lower case
     * @param changed the last state of each instance that has changed recently
     */
    record State(Map<String, Application> byName, List<Entry> changed, long version) {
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

    private long version;
    private State state = new State(Map.of(), List.of(), 0);

    Applications(Front front) {
        this.view = front.follow(front.registry().site(), this::onChange).orElseThrow();
    }

    GuardedView view() {
        return view;
    }

    /** Fails if the view can't be trusted. */
    CompletableFuture<State> current() {
        return view.current().thenApply(ready -> {
            forgetOldChanges();
            if (state.version() != version) {
                state = new State(
                        new HashMap<>(byName),
                        changes.values().stream().map(Change::entry).toList(),
                        version);
            }
            return state;
        });
    }

    private void forgetOldChanges() {
        Iterator<Change> oldest = changes.values().iterator();
        while (oldest.hasNext()
                && (System.nanoTime() - oldest.next().atNanos() > DELTA_TIME.toNanos()
                        || changes.size() > MAX_CHANGES)) {
            oldest.remove();
            version++;
        }
    }

    private void onChange(Map<String, List<ServiceSnapshot>> changed) {
        version++;
        changed.forEach(this::update);
        forgetOldChanges();
    }

    private void update(String name, List<ServiceSnapshot> spellings) {
        Map<String, Entry> before = new HashMap<>();
        byName.getOrDefault(name, new Application(List.of(), 0))
                .instances()
                .forEach(entry -> before.put(entry.source.id(), entry));
        Map<String, ServiceInstance> instances = new TreeMap<>();
        spellings.forEach(snapshot -> snapshot.instances().forEach(instance -> instances.put(instance.id(), instance)));
        int unit = GuardedView.weightUnit(instances.values());
        List<Entry> after = new ArrayList<>();
        for (ServiceInstance instance : instances.values()) {
            Entry old = before.remove(instance.id());
            after.add(
                    old != null && old.source.equals(instance) && old.unit == unit
                            ? old
                            : note(name, new Entry(instance, unit, false)));
        }
        before.values().forEach(gone -> note(name, new Entry(gone.source, gone.unit, true)));
        byName.compute(name, (same, previous) -> after.isEmpty() ? null : new Application(after, version));
    }

    private Entry note(String name, Entry entry) {
        List<String> key = List.of(name, entry.source.id());
        changes.remove(key);
        changes.put(key, new Change(entry, System.nanoTime()));
        return entry;
    }
}
