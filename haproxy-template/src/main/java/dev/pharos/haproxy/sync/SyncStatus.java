package dev.pharos.haproxy.sync;

import com.codahale.metrics.Counter;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.runtime.process.ToolMetrics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** The status of the synchronization: counters, the last change, and current problems. Thread-safe. */
public final class SyncStatus {
    private final ToolMetrics metrics = new ToolMetrics("haproxy_template_");
    private final Function<String, Counter> counters =
            metrics.counters("events_total", "Synchronization events, by type.", "event");
    private volatile int preserved;

    @GuardedBy("this")
    private Optional<LastChange> last = Optional.empty();

    @GuardedBy("this")
    private Optional<Problem> problem = Optional.empty();

    @GuardedBy("this")
    private Set<String> heldSettings = Set.of();

    @GuardedBy("this")
    private SortedMap<String, String> conflicts = new TreeMap<>();

    @GuardedBy("this")
    private Optional<Long> pinned = Optional.empty();

    public SyncStatus() {
        metrics.add("preserved_instances", "Lost instances that are preserved in the configuration.", () -> preserved);
    }

    /** The counted events. */
    public enum Event {
        /** Files were rendered, whatever happened afterwards. */
        RENDERED,
        /** The rendered files were the same as before. */
        UNCHANGED,
        /** The target was updated by commands, without a reload. */
        COMMANDS,
        RELOADED,
        /** The check or the target itself rejected the files. */
        REJECTED,
        /** A template, the disk or the target failed. */
        FAILED,
        /** The running target didn't match its configuration. */
        DRIFTED
    }

    /** The newest generation. */
    public record LastChange(long generation, Instant at, long revision, String story, Duration took) {}

    /** Why the newest state of the registry isn't active. */
    public record Problem(Instant since, String text) {}

    /**
     * The whole status at one moment.
     *
     * @param conflicts by service, what was denied to the service and why
     */
    public record State(
            Map<Event, Long> counts,
            Optional<LastChange> last,
            Optional<Problem> problem,
            Set<String> heldSettings,
            SortedMap<String, String> conflicts,
            Optional<Long> pinned) {}

    public synchronized State state() {
        Map<Event, Long> all = new TreeMap<>();
        for (Event event : Event.values()) {
            all.put(event, counter(event).getCount());
        }
        return new State(all, last, problem, heldSettings, conflicts, pinned);
    }

    /** Returns the metrics, which include the counters of the events. */
    public ToolMetrics metrics() {
        return metrics;
    }

    void preserved(int instances) {
        preserved = instances;
    }

    void count(Event event) {
        counter(event).inc();
    }

    private Counter counter(Event event) {
        return counters.apply(event.name().toLowerCase(Locale.ROOT));
    }

    synchronized void recordChange(LastChange newest) {
        last = Optional.of(newest);
    }

    /** Records a problem; returns whether it is new. */
    synchronized boolean recordProblem(String text) {
        boolean known = problem.filter(now -> now.text().equals(text)).isPresent();
        problem = Optional.of(new Problem(problem.map(Problem::since).orElseGet(Instant::now), text));
        return !known;
    }

    /** Clears the problem; returns whether there was one. */
    synchronized boolean clearProblem() {
        boolean was = problem.isPresent();
        problem = Optional.empty();
        return was;
    }

    synchronized void held(Set<String> services) {
        heldSettings = new TreeSet<>(services);
    }

    /** Replaces the conflicts; returns the new ones as sentences. */
    synchronized List<String> conflicts(SortedMap<String, String> now) {
        List<String> added = new ArrayList<>();
        Map<String, String> before = conflicts;
        now.forEach((service, reason) -> {
            if (!reason.equals(before.get(service))) {
                added.add(service + ": " + reason);
            }
        });
        conflicts = now;
        return added;
    }

    synchronized void pinned(Optional<Long> generation) {
        pinned = generation;
    }
}
