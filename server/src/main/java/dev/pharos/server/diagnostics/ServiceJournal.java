package dev.pharos.server.diagnostics;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.gson.Gson;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.server.diagnostics.ServiceEvent.Cause;
import dev.pharos.wire.internal.DurableFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The recent events of each service, which also tell which services are expected to have instances (ADR 55).
 * Thread-safe.
 *
 * <p>The journal is not replicated state. Each member derives it from the log, keeps it in a file, and copies what it
 * has missed from the other members. So it costs no writes to the store, and compaction does not affect it. Adding an
 * event twice is harmless: the earlier time is kept, because a member that replays or catches up is late.
 */
public final class ServiceJournal {
    private static final System.Logger LOG = System.getLogger(ServiceJournal.class.getName());
    private static final Gson JSON = new Gson();

    /** For each service, this many routine events are kept, and as many others. Deployments erase no incident. */
    static final int MAX_EVENTS = 200;

    private static final int MAX_UNSAVED = 1000;

    private record ServiceName(String registry, String service) {}

    private final Path file;
    private final long maxBytes;

    /** Serializes the writes to the file, which the apply thread must not wait for. */
    private final Object fileLock = new Object();

    @GuardedBy("this")
    private final Map<ServiceName, ServiceLog> services = new HashMap<>();

    @GuardedBy("this")
    private long bytes;

    @GuardedBy("this")
    private final List<ServiceEvent> unsaved = new ArrayList<>();

    /** How many more bytes of events may be appended to the file. If it is negative, the file must be rewritten. */
    @GuardedBy("this")
    private long appendableBytes = -1;

    @GuardedBy("fileLock")
    private boolean hasReportedFailure;

    private volatile long revision;

    private ServiceJournal(Path file, long maxBytes) {
        this.file = file;
        this.maxBytes = maxBytes;
    }

    /** Reads the file if it exists, and skips damaged lines. */
    public static ServiceJournal open(Path file, long maxBytes) {
        ServiceJournal journal = new ServiceJournal(file, maxBytes);
        if (Files.exists(file)) {
            try (BufferedReader in = new BufferedReader(new InputStreamReader(Files.newInputStream(file), UTF_8))) {
                for (String line = in.readLine(); line != null; line = in.readLine()) {
                    decode(line).ifPresent(journal::add);
                }
            } catch (IOException unreadable) {
                journal.logFailureOnce(unreadable);
            }
        }
        return journal;
    }

    static String encode(ServiceEvent event) {
        return JSON.toJson(event) + "\n";
    }

    /** Returns nothing for a damaged line, and for a cause that a later version has introduced. */
    static Optional<ServiceEvent> decode(String line) {
        try {
            return Optional.ofNullable(JSON.fromJson(line, ServiceEvent.class));
        } catch (RuntimeException malformed) {
            return Optional.empty();
        }
    }

    /** Returns the revision up to which this member has recorded its own events. */
    long revision() {
        return revision;
    }

    void advanceTo(long recorded) {
        revision = recorded;
    }

    public synchronized long heapBytes() {
        return bytes;
    }

    synchronized void add(ServiceEvent event) {
        ServiceLog log =
                services.computeIfAbsent(new ServiceName(event.registry(), event.service()), name -> new ServiceLog());
        bytes -= log.bytes;
        boolean isNew = log.add(event);
        bytes += log.bytes;
        if (isNew) {
            appendableBytes = unsaved.size() < MAX_UNSAVED ? appendableBytes - event.heapBytes() : -1;
            if (appendableBytes >= 0) {
                unsaved.add(event);
            }
        }
        if (bytes > maxBytes) {
            shrink(maxBytes / 4 * 3);
        }
    }

    /**
     * Takes from the registries that hold the most. The link to another site can write any number of services into its
     * copy, which must not displace the local ones.
     */
    @GuardedBy("this")
    private void shrink(long targetBytes) {
        List<? extends List<Map.Entry<ServiceName, ServiceLog>>> smallestFirst = services.entrySet().stream()
                .map(each -> Map.entry(each.getKey(), each.getValue()))
                .collect(Collectors.groupingBy(
                        each -> each.getKey().registry(), Collectors.toCollection(ArrayList::new)))
                .values()
                .stream()
                .sorted(Comparator.comparingLong(ServiceJournal::bytesOf))
                .toList();
        bytes = 0;
        for (int i = 0; i < smallestFirst.size(); i++) {
            bytes += shrink(smallestFirst.get(i), (targetBytes - bytes) / (smallestFirst.size() - i));
        }
    }

    /**
     * Shortens the longest logs first, so that a busy service does not displace the events of a quiet one. Returns the
     * size that remains.
     */
    @GuardedBy("this")
    private long shrink(List<Map.Entry<ServiceName, ServiceLog>> logs, long targetBytes) {
        for (int limit = MAX_EVENTS * 3 / 4; limit > 0 && bytesOf(logs) > targetBytes; limit = limit * 3 / 4) {
            for (Map.Entry<ServiceName, ServiceLog> log : logs) {
                log.getValue().trim(limit);
            }
        }
        long remaining = bytesOf(logs);
        logs.sort(Comparator.comparingLong(each -> each.getValue().newestRevision));
        for (int i = 0; remaining > targetBytes; i++) {
            remaining -= logs.get(i).getValue().bytes;
            services.remove(logs.get(i).getKey());
        }
        return remaining;
    }

    private static long bytesOf(List<Map.Entry<ServiceName, ServiceLog>> logs) {
        return logs.stream().mapToLong(log -> log.getValue().bytes).sum();
    }

    /** Returns the newest events of the selected services up to a revision, newest first. */
    public List<ServiceEvent> newest(DiscoveryKeys registry, Predicate<String> selected, long through, int limit) {
        NavigableSet<ServiceEvent> newest = new TreeSet<>(ServiceEvent.ORDER.thenComparing(ServiceEvent::service));
        for (String service : namesIn(registry)) {
            if (selected.test(service)) {
                newest.addAll(eventsOf(new ServiceName(registry.root(), service), through, limit));
                while (newest.size() > limit) {
                    newest.pollFirst();
                }
            }
        }
        return List.copyOf(newest.descendingSet());
    }

    private synchronized List<ServiceEvent> eventsOf(ServiceName name, long through, int limit) {
        return Stream.ofNullable(services.get(name))
                .flatMap(log -> Stream.of(log.routine, log.others))
                .flatMap(events -> ServiceLog.newestFirst(events, through).limit(limit))
                .toList();
    }

    /** Returns the services that have events. */
    public synchronized SortedSet<String> namesIn(DiscoveryKeys registry) {
        return services.keySet().stream()
                .filter(name -> name.registry().equals(registry.root()))
                .map(ServiceName::service)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns whether a service has had an instance, and has not been retired since. */
    public boolean isExpected(DiscoveryKeys registry, String service, long through) {
        return isExpected(registry, registry, service, through);
    }

    /** Returns whether the copy of another site has had an instance since the service was retired in this site. */
    public boolean isExpectedIn(SiteKeys site, DiscoveryKeys registry, String service, long through) {
        return isExpected(site.copyOf(registry), registry, service, through);
    }

    private boolean isExpected(DiscoveryKeys instances, DiscoveryKeys local, String service, long through) {
        long seen = last(
                        instances.root(),
                        service,
                        through,
                        event -> event.cause().isOfRecord())
                .map(ServiceEvent::revision)
                .orElse(0L);
        return seen
                > last(local.root(), service, through, event -> event.cause() == Cause.RETIRED)
                        .map(ServiceEvent::revision)
                        .orElse(0L);
    }

    /** Returns the newest matching event of a service up to a revision. */
    synchronized Optional<ServiceEvent> last(
            String registry, String service, long through, Predicate<ServiceEvent> matches) {
        return Stream.ofNullable(services.get(new ServiceName(registry, service)))
                .flatMap(log -> Stream.of(log.routine, log.others))
                .flatMap(events -> ServiceLog.newestFirst(events, through).filter(matches).findFirst().stream())
                .max(ServiceEvent.ORDER);
    }

    /** Returns the events of all services in the revisions {@code (after, through]}, in no particular order. */
    synchronized List<ServiceEvent> between(long after, long through) {
        return services.values().stream()
                .filter(log -> log.newestRevision > after)
                .flatMap(log -> Stream.concat(log.routine.stream(), log.others.stream()))
                .filter(event -> event.revision() > after && event.revision() <= through)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Writes the new events. Appending is not synced, because the log and the other members have them too. */
    void save() {
        synchronized (fileLock) {
            List<ServiceEvent> events;
            boolean isRewrite;
            synchronized (this) {
                isRewrite = appendableBytes < 0;
                events = isRewrite ? between(0, Long.MAX_VALUE) : List.copyOf(unsaved);
                unsaved.clear();
                appendableBytes = isRewrite ? maxBytes : appendableBytes;
            }
            try {
                write(events, isRewrite);
            } catch (IOException unwritable) {
                synchronized (this) {
                    appendableBytes = -1;
                }
                logFailureOnce(unwritable);
            }
        }
    }

    private void write(List<ServiceEvent> events, boolean isRewrite) throws IOException {
        DurableFiles.Content lines = out -> {
            for (ServiceEvent event : events) {
                out.write(encode(event).getBytes(UTF_8));
            }
        };
        if (events.isEmpty() && (!isRewrite || !Files.exists(file))) {
            return;
        }
        if (isRewrite || !Files.exists(file)) {
            DurableFiles.replacePrivate(file, lines);
        } else {
            try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.APPEND)) {
                lines.writeTo(out);
            }
        }
    }

    private void logFailureOnce(IOException failure) {
        synchronized (fileLock) {
            if (!hasReportedFailure) {
                hasReportedFailure = true;
                LOG.log(
                        System.Logger.Level.WARNING,
                        "cannot read or write " + file + ", so a restart may lose events of services: " + failure);
            }
        }
    }

    /** The events of one service. */
    private static final class ServiceLog {
        final NavigableSet<ServiceEvent> routine = new TreeSet<>(ServiceEvent.ORDER);
        final NavigableSet<ServiceEvent> others = new TreeSet<>(ServiceEvent.ORDER);
        long newestRevision;
        long bytes;

        /** Returns false if the event is already known with the same or an earlier time. */
        boolean add(ServiceEvent event) {
            NavigableSet<ServiceEvent> events = event.cause().isRoutine() ? routine : others;
            ServiceEvent known = events.floor(event);
            if (known != null && ServiceEvent.ORDER.compare(known, event) == 0) {
                if (known.millis() <= event.millis()) {
                    return false;
                }
                events.remove(known);
                bytes -= known.heapBytes();
            }
            events.add(event);
            bytes += event.heapBytes();
            newestRevision = Math.max(newestRevision, event.revision());
            trim(MAX_EVENTS);
            return true;
        }

        void trim(int limit) {
            for (NavigableSet<ServiceEvent> events : List.of(routine, others)) {
                while (events.size() > limit) {
                    bytes -= events.first().heapBytes();
                    events.pollFirst();
                }
            }
        }

        static Stream<ServiceEvent> newestFirst(NavigableSet<ServiceEvent> events, long through) {
            return events.descendingSet().stream().dropWhile(event -> event.revision() > through);
        }
    }
}
