package dev.pharos.agent.consul;

import static dev.pharos.agent.consul.PublishedInstances.UNCHANGED;
import static dev.pharos.agent.front.JsonBuilder.object;
import static dev.pharos.agent.front.RefusedException.require;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.agent.consul.ConsulInstance.Node;
import dev.pharos.agent.front.JsonFields;
import dev.pharos.agent.front.RefusedException;
import dev.pharos.agent.registration.FailingInstances;
import dev.pharos.agent.registration.ServiceDefinitionFolder;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.health.FlapDampingOptions;
import dev.pharos.discovery.health.HealthMonitor;
import dev.pharos.discovery.health.probe.Health;
import dev.pharos.discovery.health.probe.ProbeResult;
import dev.pharos.wire.internal.DurableFiles;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The services that were registered with this agent. It runs their checks, keeps them in the registry, and has a file
 * for each, so they outlast a restart. The node's own checks belong to the service with the empty id.
 *
 * <p>All methods must be called on its {@link #thread}, unless they say otherwise.
 */
// The ignored futures are the last stages of their chains.
@SuppressWarnings("FutureReturnValueIgnored")
public final class LocalServices implements AutoCloseable {
    static final String NODE = "";

    private static final System.Logger LOG = System.getLogger(LocalServices.class.getName());
    private static final int MAX_CHECKS_OF_INSTANCE = 16;

    /** The instances of one service may use half of these, so its user can't take all. Each probe needs a thread. */
    private static final int MAX_INSTANCES = 10_000;

    private static final int MAX_PROBES = 1000;

    /** The agent has each registration in many forms. */
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 64;

    /** Leaves room for the node's checks, and for the checks' output. */
    private static final int MAX_STORED_LENGTH = 16 << 10;

    private static final int MAX_NODE_STORED_LENGTH = 3 << 10;

    /**
     * Where the agent is.
     *
     * @param zone of the services that name none
     * @param folder for the files
     */
    public record Place(String node, String address, String site, String zone, Path folder) {}

    /** @param service null for the node */
    record Entry(@Nullable ConsulService service, SortedMap<String, CheckDefinition> checks) {
        List<Check> states() {
            return checks.values().stream().map(CheckDefinition::state).toList();
        }

        private String name() {
            return service == null ? "" : service.name();
        }

        /** Returns the size in bytes, without the checks' output. */
        private int length() {
            Entry bare = change(all ->
                    all.replaceAll((id, check) -> check.with(check.state().with(Health.FAILING, ""))));
            return toJson(bare).toString().getBytes(StandardCharsets.UTF_8).length;
        }

        private long probes() {
            return checks.values().stream()
                    .filter(check -> check.probe().isPresent())
                    .count();
        }

        private Entry change(Consumer<Map<String, CheckDefinition>> change) {
            SortedMap<String, CheckDefinition> changed = new TreeMap<>(checks);
            change.accept(changed);
            return new Entry(service, changed);
        }
    }

    /** The timers and the probe of a check. */
    private static final class Runner {
        final String serviceId;
        Optional<HealthMonitor> monitor = Optional.empty();
        Future<?> expiry = UNCHANGED;
        Future<?> removal = UNCHANGED;

        Runner(String serviceId) {
            this.serviceId = serviceId;
        }

        void stop() {
            monitor.ifPresent(HealthMonitor::close);
            expiry.cancel(false);
            removal.cancel(false);
        }
    }

    private final Node node;
    private final Place place;
    private final PublishedInstances published;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("consul-services", true));
    private final SortedMap<String, Entry> entries = new TreeMap<>(Map.of(NODE, new Entry(null, new TreeMap<>())));
    private final Map<String, Runner> runners = new HashMap<>();

    /**
     * Registers the services of the last run again. Their checks start with their last states.
     *
     * @param background deregisters instances, which blocks
     */
    public LocalServices(Place place, DiscoveryClient discovery, FailingInstances failing, Executor background)
            throws IOException {
        this.node = new Node(place.node(), place.address(), place.site());
        this.place = place;
        this.published = new PublishedInstances(discovery, failing, background, thread);
        thread.setRemoveOnCancelPolicy(true);
        List<Entry> saved = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(place.folder(), "[!.]*.json")) {
            files.forEach(file -> read(file).ifPresent(saved::add));
        }
        // The node comes first, so that no instance leaves its maintenance for a moment.
        saved.sort(Comparator.comparing(Entry::name));
        saved.forEach(entry -> thread.execute(() -> apply(entry.service == null ? NODE : entry.service.id(), entry)));
    }

    private static Optional<Entry> read(Path file) {
        try {
            JsonFields fields = new JsonFields(
                    JsonParser.parseString(Files.readString(file)).getAsJsonObject());
            SortedMap<String, CheckDefinition> checks = new TreeMap<>();
            fields.objects("Checks").stream()
                    .map(CheckDefinition::fromStored)
                    .forEach(check -> checks.put(check.state().id(), check));
            return Optional.of(
                    new Entry(fields.has("Service") ? ConsulService.parse(fields.object("Service")) : null, checks));
        } catch (IOException | RuntimeException unreadable) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} is ignored; register its service again, or delete it: {1}",
                    file,
                    unreadable);
            return Optional.empty();
        }
    }

    /** Thread-safe. */
    Executor thread() {
        return thread;
    }

    /** Thread-safe. */
    Node node() {
        return node;
    }

    /** Returns the state of each registration. Thread-safe. */
    public List<ServiceDefinitionFolder.Status> statuses() {
        return published.statuses();
    }

    Collection<Entry> entries() {
        return entries.values();
    }

    Optional<Entry> find(String serviceId) {
        return Optional.ofNullable(entries.get(serviceId));
    }

    /** Returns the id of the service that has a check. */
    Optional<String> ownerOf(String checkId) {
        return Optional.ofNullable(runners.get(checkId)).map(runner -> runner.serviceId);
    }

    /**
     * Registers a service. Like the other changes, it is on disk on return. {@link PublishedInstances} describes the
     * future.
     *
     * @param keepsOthers whether the checks of an earlier registration stay
     */
    CompletableFuture<?> register(ConsulService service, List<CheckDefinition> checks, boolean keepsOthers) {
        Entry before = entries.getOrDefault(service.id(), new Entry(service, new TreeMap<>()));
        return commit(service.id(), new Entry(service, before.checks()).change(all -> {
                    all.values()
                            .removeIf(check ->
                                    !keepsOthers && !check.state().type().equals(Check.MAINTENANCE));
                    checks.forEach(check -> all.put(check.state().id(), withStateFrom(before, check)));
                }));
    }

    private static CheckDefinition withStateFrom(Entry before, CheckDefinition check) {
        CheckDefinition old = before.checks().get(check.state().id());
        return old == null
                ? check
                : check.with(
                        check.state().with(old.state().health(), old.state().output()));
    }

    CompletableFuture<?> addCheck(String serviceId, CheckDefinition check) {
        Entry before = find(serviceId).orElseThrow();
        return commit(serviceId, before.change(all -> all.put(check.state().id(), withStateFrom(before, check))));
    }

    CompletableFuture<?> removeCheck(String serviceId, String checkId) {
        return commit(serviceId, find(serviceId).orElseThrow().change(all -> all.remove(checkId)));
    }

    private CompletableFuture<?> commit(String id, Entry next) {
        requireRoom(id, next);
        try {
            save(id, next);
        } catch (IOException failure) {
            throw unsaved(failure);
        }
        return apply(id, next);
    }

    private static RefusedException unsaved(IOException failure) {
        return new RefusedException(500, "can't save the change in the agent's --data-dir: " + failure);
    }

    private void requireRoom(String id, Entry next) {
        next.checks()
                .keySet()
                .forEach(check -> require(
                        ownerOf(check).orElse(id).equals(id), "Invalid check: another service has the ID " + check));
        require(
                next.checks().size() <= MAX_CHECKS_OF_INSTANCE,
                "Invalid check: a service may have " + MAX_CHECKS_OF_INSTANCE);
        int maxLength = next.service == null ? MAX_NODE_STORED_LENGTH : MAX_STORED_LENGTH;
        int length = next.length();
        if (length > maxLength) {
            throw new RefusedException(413, "it may have " + maxLength + " bytes, with all its checks");
        }
        if (next.service != null && !published.has(next.service)) {
            requireShare("instances", published.count(next.name()) + 1, published.count() + 1, MAX_INSTANCES);
        }
        long probes = next.probes() - find(id).map(Entry::probes).orElse(0L);
        if (probes > 0) {
            requireShare(
                    "checks that it runs itself",
                    probes + probes(entry -> entry.name().equals(next.name())),
                    probes + probes(entry -> true),
                    MAX_PROBES);
        }
        int growth = length
                - find(id).filter(old -> old.name().equals(next.name()))
                        .map(Entry::length)
                        .orElse(0);
        if (next.service != null && growth > 0) {
            requireShare(
                    "bytes of registrations",
                    growth + published.bytes(next.name()),
                    growth + published.bytes(),
                    MAX_BYTES);
        }
    }

    private static void requireShare(String what, long ofService, long ofAll, long limit) {
        if (ofService > limit / 2 || ofAll > limit) {
            throw new RefusedException(
                    429,
                    "this agent takes " + limit + " " + what
                            + ", half of them for one service; deregister some, or use another agent");
        }
    }

    private long probes(Predicate<Entry> which) {
        return entries.values().stream().filter(which).mapToLong(Entry::probes).sum();
    }

    private static JsonObject toJson(Entry entry) {
        return object("Service", entry.service == null ? Map.of() : entry.service.toJson())
                .with(
                        "Checks",
                        entry.checks().values().stream()
                                .map(CheckDefinition::toStored)
                                .toList())
                .build();
    }

    private void save(String id, Entry entry) throws IOException {
        DurableFiles.replace(fileOf(id), toJson(entry).toString());
    }

    private Path fileOf(String id) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(id.getBytes(StandardCharsets.UTF_8));
            return place.folder().resolve(HexFormat.of().formatHex(hash) + ".json");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** A check that is defined as before goes on, so that a program can't stop its timers by registering often. */
    private CompletableFuture<?> apply(String id, Entry next) {
        Entry before = Objects.requireNonNullElse(entries.put(id, next), new Entry(null, new TreeMap<>()));
        before.checks().forEach((checkId, check) -> {
            CheckDefinition now = next.checks().get(checkId);
            if (now == null || !now.json().equals(check.json())) {
                Objects.requireNonNull(runners.remove(checkId)).stop();
            }
        });
        next.checks().values().forEach(check -> {
            Runner runner = runners.computeIfAbsent(check.state().id(), first -> start(id, check));
            restartTimers(runner, check);
        });
        if (before.service != null && !before.name().equals(next.name())) {
            published.remove(before.service);
        }
        return publish(id);
    }

    private Runner start(String serviceId, CheckDefinition check) {
        Runner runner = new Runner(serviceId);
        String id = check.state().id();
        runner.monitor = check.probe()
                .map(probe -> HealthMonitor.start(id, FlapDampingOptions.disabled(), List.of(probe.get())));
        runner.monitor.ifPresent(monitor -> monitor.addListener(state -> thread.execute(() -> {
            if (runners.get(id) == runner) {
                report(id, state.health(), state.checks().get(0).effective().reason());
            }
        })));
        return runner;
    }

    private void restartTimers(Runner runner, CheckDefinition check) {
        if (!check.ttl().isZero()) {
            runner.expiry.cancel(false);
            runner.expiry = thread.schedule(
                    () -> expire(runner, check.state().id()), check.ttl().toNanos(), TimeUnit.NANOSECONDS);
        }
        timeRemoval(runner, check);
    }

    private void timeRemoval(Runner runner, CheckDefinition check) {
        if (check.state().health() != Health.FAILING) {
            runner.removal.cancel(false);
        } else if (runner.removal.isDone() && !check.deregisterAfter().isZero() && !runner.serviceId.equals(NODE)) {
            runner.removal = thread.schedule(
                    () -> {
                        LOG.log(
                                System.Logger.Level.WARNING,
                                "deregistering {0}: its check {1} was critical for too long",
                                runner.serviceId,
                                check.state().id());
                        deregister(runner.serviceId);
                    },
                    check.deregisterAfter().toMillis(),
                    TimeUnit.MILLISECONDS);
        }
    }

    private void expire(Runner runner, String checkId) {
        String output = definition(runner, checkId).state().output();
        setState(
                runner,
                checkId,
                Health.FAILING,
                "TTL expired"
                        + (output.isEmpty() || output.startsWith("TTL expired")
                                ? ""
                                : " (last output before timeout follows): " + output));
    }

    private CheckDefinition definition(Runner runner, String checkId) {
        return Objects.requireNonNull(
                find(runner.serviceId).orElseThrow().checks().get(checkId));
    }

    /** Takes a result of a check that exists. Only a change of its health is written. */
    CompletableFuture<?> report(String checkId, Health health, String output) {
        Runner runner = Objects.requireNonNull(runners.get(checkId));
        CompletableFuture<?> written = setState(runner, checkId, health, output);
        restartTimers(runner, definition(runner, checkId));
        return written;
    }

    private CompletableFuture<?> setState(Runner runner, String checkId, Health health, String output) {
        CheckDefinition before = definition(runner, checkId);
        CheckDefinition after = before.with(before.state().with(health, output));
        Entry next = find(runner.serviceId).orElseThrow().change(all -> all.put(checkId, after));
        entries.put(runner.serviceId, next);
        if (before.state().health() == health) {
            return UNCHANGED;
        }
        timeRemoval(runner, after);
        CompletableFuture<?> written = publish(runner.serviceId);
        try {
            save(runner.serviceId, next);
        } catch (IOException failure) {
            LOG.log(System.Logger.Level.WARNING, "can''t save the state of the check {0}: {1}", checkId, failure);
        }
        return written;
    }

    private CompletableFuture<?> publish(String id) {
        Entry entry = find(id).orElseThrow();
        if (entry.service == null) {
            return CompletableFuture.allOf(entries.keySet().stream()
                    .filter(other -> !other.equals(NODE))
                    .map(this::publish)
                    .toArray(CompletableFuture<?>[]::new));
        }
        List<Check> checks = Stream.concat(find(NODE).orElseThrow().states().stream(), entry.states().stream())
                .map(check -> check.with(check.health(), new ProbeResult(check.health(), check.output()).reason()))
                .toList();
        return published.put(new ConsulInstance(node, entry.service, checks), place.zone());
    }

    CompletableFuture<?> deregister(String id) {
        Entry entry = entries.get(id);
        if (entry == null || entry.service == null) {
            return UNCHANGED;
        }
        try {
            Files.deleteIfExists(fileOf(id));
            DurableFiles.syncFolder(place.folder());
        } catch (IOException failure) {
            throw unsaved(failure);
        }
        entries.remove(id);
        entry.checks()
                .keySet()
                .forEach(check -> Objects.requireNonNull(runners.remove(check)).stop());
        return published.remove(entry.service);
    }

    /** Stops the checks, but leaves the instances registered: the agent may be back soon. Thread-safe. */
    @Override
    public void close() {
        CompletableFuture.runAsync(
                        () -> {
                            runners.values().forEach(Runner::stop);
                            thread.shutdownNow();
                        },
                        thread)
                .join();
    }
}
