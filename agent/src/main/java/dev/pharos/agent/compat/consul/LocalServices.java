package dev.pharos.agent.compat.consul;

import static dev.pharos.agent.compat.HttpStatusException.require;
import static dev.pharos.agent.compat.consul.PublishedInstances.UNCHANGED;
import static dev.pharos.runtime.text.JsonBuilder.object;
import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import com.google.common.collect.Table;
import com.google.common.hash.Hashing;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.pharos.agent.compat.HttpStatusException;
import dev.pharos.agent.compat.JsonFields;
import dev.pharos.agent.compat.User;
import dev.pharos.agent.compat.consul.ConsulInstance.Node;
import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.agent.registration.FailingInstances;
import dev.pharos.agent.registration.ServiceDefinitionDirectory;
import dev.pharos.client.Client;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.health.FlapDampingOptions;
import dev.pharos.discovery.health.HealthCheck;
import dev.pharos.discovery.health.HealthMonitor;
import dev.pharos.discovery.health.probe.Health;
import dev.pharos.discovery.health.probe.ProbeResult;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.runtime.budget.JsonSize;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The services that were registered with this agent. It runs their checks, keeps them in the registry, and has a file
 * for each, so they outlast a restart. The node's own checks belong to the service with the empty name and ID.
 *
 * <p>Each registration has an owner, the user that made it. The agent stores the owner's token, writes the instance
 * with it, and drops the registration when the token no longer allows that. The IDs of services and checks are unique
 * for each owner, so no user can take an ID away from another.
 *
 * <p>All methods must be called on its {@link #thread}, unless they say otherwise.
 */
public final class LocalServices implements AutoCloseable {
    static final ServiceKey NODE = new ServiceKey("", "");

    private static final System.Logger LOG = System.getLogger(LocalServices.class.getName());
    static final int MAX_CHECKS_OF_INSTANCE = 16;

    /** The reviews take longer than a user's permissions are cached, so the permissions are read at least twice. */
    private static final int REVIEWS_UNTIL_DROP = 4;

    /** The instances of one service may use only half of these limits. Each probe needs a thread. */
    private static final int MAX_INSTANCES = 10_000;

    private static final int MAX_PROBES = 1000;

    /** Leaves room for the node's checks, and for the checks' output. */
    private static final int MAX_STORED_LENGTH = 16 << 10;

    private static final int MAX_NODE_STORED_LENGTH = 3 << 10;

    /**
     * The agent's node, site and state directory.
     *
     * @param zone the default zone of services
     * @param directory holds the saved registrations
     * @param keyFile encrypts them
     */
    public record Location(String node, String address, String site, String zone, Path directory, Path keyFile) {}

    /**
     * The agent's connections to the cluster.
     *
     * @param own writes the registrations that were made while the cluster had no users
     * @param forCallers writes all other registrations, with the credentials of their owners
     */
    public record Clients(DiscoveryClient own, Client forCallers, DiscoveryKeys keys) {}

    /** Identifies a registration, as its key in the registry does. */
    record ServiceKey(String name, String id) implements Comparable<ServiceKey> {
        static ServiceKey of(ConsulService service) {
            return new ServiceKey(service.name(), service.id());
        }

        @Override
        public int compareTo(ServiceKey other) {
            return id.equals(other.id) ? name.compareTo(other.name) : id.compareTo(other.id);
        }
    }

    /**
     * A registration.
     *
     * @param service null for the node
     * @param token of the owner, as {@code NAME:PASSWORD}; empty for the node, and if the cluster had no users
     */
    record Entry(@Nullable ConsulService service, SortedMap<String, CheckDefinition> checks, String token) {
        ServiceKey key() {
            return service == null ? NODE : ServiceKey.of(service);
        }

        String owner() {
            return token.split(":", 2)[0];
        }

        /** Leaves out the password. */
        @Override
        public String toString() {
            return key().toString();
        }

        List<ConsulCheck> states() {
            return checks.values().stream().map(CheckDefinition::state).toList();
        }

        /** Returns the stored form without the checks' output. */
        private Bytes bare() {
            Entry bare = change(all ->
                    all.replaceAll((id, check) -> check.with(check.state().with(Health.FAILING, ""))));
            return Bytes.fromUtf8(toJson(bare).toString());
        }

        /** The output of a TTL check is reported later, so each such check is charged for the maximum length. */
        private long heapBytes() {
            long reporting = checks.values().stream()
                    .filter(check -> !check.ttl().isZero())
                    .count();
            return JsonSize.heapBytes(bare()) + 2 * reporting * ConsulCheck.MAX_OUTPUT_LENGTH;
        }

        private long probes() {
            return checks.values().stream()
                    .filter(check -> check.probe().isPresent())
                    .count();
        }

        private Entry change(Consumer<Map<String, CheckDefinition>> change) {
            SortedMap<String, CheckDefinition> changed = new TreeMap<>(checks);
            change.accept(changed);
            return new Entry(service, changed, token);
        }
    }

    private record CheckKey(ServiceKey service, String id) {}

    /** The timers and the probe of a check. */
    private static final class Runner {
        final CheckKey check;
        Optional<HealthMonitor> monitor = Optional.empty();
        Future<?> expiry = UNCHANGED;
        Future<?> removal = UNCHANGED;

        Runner(CheckKey check) {
            this.check = check;
        }

        void stop() {
            monitor.ifPresent(HealthMonitor::close);
            expiry.cancel(false);
            removal.cancel(false);
        }
    }

    private static final String SUFFIX = ".json.enc";

    private final Node node;
    private final Location location;
    private final CheckPolicy policy;
    private final RegistrationCipher cipher;
    private final DiscoveryKeys keys;
    private final PublishedInstances published;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("consul-services", true));
    private final NavigableMap<ServiceKey, Entry> entries =
            new TreeMap<>(Map.of(NODE, new Entry(null, new TreeMap<>(), "")));

    /** By the ID of the check, and then by its service. */
    private final Table<String, ServiceKey, Runner> runners = HashBasedTable.create();

    /** Counts the consecutive reviews at which the owner of a registration lacked the permission. */
    private final Multiset<ServiceKey> failedReviews = HashMultiset.create();

    private final Map<String, Long> bytesByName = new ConcurrentHashMap<>();

    /**
     * Registers the services of the last run again. Their checks start with their last states.
     *
     * @param background deregisters instances, which blocks
     */
    public LocalServices(
            Location location, CheckPolicy policy, Clients clients, FailingInstances failing, Executor background)
            throws IOException {
        this.node = new Node(location.node(), location.address(), location.site());
        this.location = location;
        this.policy = policy;
        this.cipher = new RegistrationCipher(location.keyFile());
        this.keys = clients.keys();
        this.published = new PublishedInstances(clients, failing, background, thread);
        thread.setRemoveOnCancelPolicy(true);
        List<Entry> saved;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(location.directory(), "[!.]*" + SUFFIX)) {
            saved = Lists.newArrayList(files).stream()
                    .flatMap(file -> read(file).stream())
                    .toList();
        }
        // The node comes first, so that no instance leaves its maintenance for a moment.
        saved.stream()
                .sorted(Comparator.comparing(Entry::key))
                .forEach(entry -> thread.execute(() -> detach(apply(entry))));
    }

    private Optional<Entry> read(Path file) {
        try {
            JsonFields fields = new JsonFields(JsonParser.parseString(cipher.decrypt(Files.readAllBytes(file)))
                    .getAsJsonObject());
            SortedMap<String, CheckDefinition> checks = new TreeMap<>();
            fields.objects("Checks").stream()
                    .map(CheckDefinition::fromStored)
                    .forEach(check -> checks.put(check.state().id(), check));
            ConsulService service = fields.has("Service") ? ConsulService.parse(fields.object("Service")) : null;
            Entry entry = new Entry(service, checks, fields.text("Token"));
            PlatformFiles.rename(file, fileOf(entry.key()));
            return Optional.of(entry);
        } catch (IOException | RuntimeException unreadable) {
            LOG.log(Level.WARNING, "cannot load {0}; register its service again, or delete it: {1}", file, unreadable);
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
    public List<ServiceDefinitionDirectory.Status> statuses() {
        return published.statuses();
    }

    Collection<Entry> entries() {
        return entries.values();
    }

    Entry get(ServiceKey key) {
        return Objects.requireNonNull(entries.get(key));
    }

    /** Returns the registrations of all owners that have an ID; only the node for the empty one. */
    List<Entry> withId(String id) {
        return entries.tailMap(new ServiceKey("", id)).values().stream()
                .takeWhile(entry -> entry.key().id().equals(id))
                .toList();
    }

    /** Returns the registrations of all owners that have a check with an ID. */
    List<Entry> withCheck(String checkId) {
        return runners.row(checkId).keySet().stream().map(this::get).toList();
    }

    /** Returns the keys that a user must be allowed to write in order to change a registration. */
    KeyRange keysOf(ServiceKey key) {
        return key.equals(NODE)
                ? KeyRange.prefix(Bytes.fromUtf8(keys.rootPrefix()))
                : KeyRange.single(Bytes.fromUtf8(keys.key(
                        key.name(), DiscoveryKeys.KeyType.INSTANCE, ConsulInstance.idInRegistry(node, key.id()))));
    }

    /**
     * Registers a service, and makes the caller its owner. Like the other changes, it is on disk on return. {@link
     * PublishedInstances} describes the future.
     *
     * @param keepsOthers whether to keep the checks of an earlier registration
     */
    CompletableFuture<?> register(
            User caller, ConsulService service, List<CheckDefinition> checks, boolean keepsOthers) {
        Optional<Entry> renamed = withId(service.id()).stream()
                .filter(entry -> entry.owner().equals(caller.name())
                        && !entry.key().name().equals(service.name()))
                .findAny();
        Entry before = Optional.ofNullable(entries.get(ServiceKey.of(service)))
                .or(() -> renamed)
                .orElse(new Entry(service, new TreeMap<>(), ""));
        Entry next = new Entry(service, before.checks(), caller.token()).change(all -> {
            all.values().removeIf(check -> !keepsOthers && !check.state().type().equals(ConsulCheck.MAINTENANCE));
            checks.forEach(check -> all.put(check.state().id(), withStateFrom(before, check)));
        });
        CompletableFuture<?> written = commit(next);
        renamed.ifPresent(old -> detach(deregister(old.key())));
        return written;
    }

    private static CheckDefinition withStateFrom(Entry before, CheckDefinition check) {
        CheckDefinition old = before.checks().get(check.state().id());
        return old == null
                ? check
                : check.with(
                        check.state().with(old.state().health(), old.state().output()));
    }

    CompletableFuture<?> addCheck(Entry before, CheckDefinition check) {
        return commit(before.change(all -> all.put(check.state().id(), withStateFrom(before, check))));
    }

    CompletableFuture<?> removeCheck(Entry before, String checkId) {
        return commit(before.change(all -> all.remove(checkId)));
    }

    private CompletableFuture<?> commit(Entry next) {
        for (CheckDefinition check : next.checks().values()) {
            check.probe().flatMap(target -> rejectionReason(next, target)).ifPresent(reason -> {
                throw new HttpStatusException(403, "Permission denied: " + reason);
            });
        }
        requireRoom(next);
        try {
            save(next);
        } catch (IOException failure) {
            throw unsaved(failure);
        }
        return apply(next);
    }

    private static HttpStatusException unsaved(IOException failure) {
        return new HttpStatusException(500, "cannot save the change in the agent's --data-dir: " + failure);
    }

    private Optional<String> rejectionReason(Entry entry, CheckDefinition.Target target) {
        String host = entry.service == null ? "" : entry.service.address().host();
        return policy.rejectionReason(target, host.isEmpty() ? node.address() : host, node.address());
    }

    /** A saved check fails with the reason if the agent was started with a stricter policy. */
    private HealthCheck probeOf(Entry entry, CheckDefinition.Target target) {
        return rejectionReason(entry, target)
                .map(reason -> HealthCheck.of("policy", () -> ProbeResult.failing(reason))
                        .withFall(1))
                .orElseGet(() -> target.check().apply(policy));
    }

    private void requireRoom(Entry next) {
        for (String check : next.checks().keySet()) {
            require(
                    withCheck(check).stream()
                            .noneMatch(other -> other.owner().equals(next.owner())
                                    && !other.key().id().equals(next.key().id())),
                    "Invalid check: another service already has a check with the ID " + check);
        }
        require(
                next.checks().size() <= MAX_CHECKS_OF_INSTANCE,
                "Invalid check: a service is limited to " + MAX_CHECKS_OF_INSTANCE + " checks");
        int maxLength = next.service == null ? MAX_NODE_STORED_LENGTH : MAX_STORED_LENGTH;
        int length = next.bare().length();
        if (length > maxLength) {
            throw new HttpStatusException(
                    413,
                    "the registration has " + length + " bytes including its checks, which exceeds the limit of "
                            + maxLength);
        }
        if (next.service != null && !published.has(next.service)) {
            requireShare("instances", published.count(next.key().name()) + 1, published.count() + 1, MAX_INSTANCES);
        }
        Optional<Entry> before = Optional.ofNullable(entries.get(next.key()));
        long probes = next.probes() - before.map(Entry::probes).orElse(0L);
        if (probes > 0) {
            requireShare(
                    "HTTP, TCP and gRPC checks",
                    probes
                            + probes(entry ->
                                    entry.key().name().equals(next.key().name())),
                    probes + probes(entry -> true),
                    MAX_PROBES);
        }
        long growth = next.heapBytes() - before.map(Entry::heapBytes).orElse(0L);
        if (next.service != null && growth > 0) {
            requireShare(
                    "bytes of registrations",
                    growth + bytesByName.getOrDefault(next.key().name(), 0L),
                    growth + heapBytes(),
                    AgentMemoryPlan.REGISTRATION_BYTES);
        }
    }

    private static void requireShare(String what, long ofService, long ofAll, long limit) {
        if (ofService > limit / 2 || ofAll > limit) {
            throw new HttpStatusException(
                    429,
                    (ofAll > limit ? "this agent is full" : "this service has used up its share")
                            + ": an agent accepts " + limit + " " + what
                            + ", at most half of them for one service; deregister instances, or use another agent");
        }
    }

    private void count(Entry entry, int sign) {
        if (entry.service != null) {
            bytesByName.merge(
                    entry.key().name(), sign * entry.heapBytes(), (sum, more) -> sum + more == 0 ? null : sum + more);
        }
    }

    /** Returns the heap usage of all registrations. Thread-safe. */
    long heapBytes() {
        return bytesByName.values().stream().mapToLong(bytes -> bytes).sum();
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

    private void save(Entry entry) throws IOException {
        JsonObject json = toJson(entry);
        json.addProperty("Token", entry.token());
        DurableFiles.replacePrivate(fileOf(entry.key()), out -> out.write(cipher.encrypt(json.toString())));
    }

    private Path fileOf(ServiceKey key) {
        return location.directory()
                .resolve(Hashing.sha256().hashString(key.name() + "/" + key.id(), StandardCharsets.UTF_8) + SUFFIX);
    }

    /** An unchanged check keeps running, so that an application cannot stop its timers by registering repeatedly. */
    private CompletableFuture<?> apply(Entry next) {
        ServiceKey key = next.key();
        Entry before = entries.put(key, next);
        count(next, 1);
        if (before != null) {
            count(before, -1);
            before.checks().forEach((checkId, check) -> {
                CheckDefinition now = next.checks().get(checkId);
                if (now == null || !now.json().equals(check.json())) {
                    Objects.requireNonNull(runners.remove(checkId, key)).stop();
                }
            });
        }
        next.checks()
                .forEach((checkId, check) -> restartTimers(
                        runners.row(checkId).computeIfAbsent(key, first -> start(new CheckKey(key, checkId), check)),
                        check));
        return publish(key);
    }

    private Runner start(CheckKey key, CheckDefinition check) {
        Runner runner = new Runner(key);
        runner.monitor = check.probe()
                .map(target -> probeOf(get(key.service()), target))
                .map(probe -> HealthMonitor.start(key.id(), FlapDampingOptions.disabled(), List.of(probe)));
        runner.monitor.ifPresent(monitor -> monitor.addListener(state -> thread.execute(() -> {
            if (runners.get(key.id(), key.service()) == runner) {
                String output = state.checks().get(0).effective().reason();
                detach(report(key.service(), key.id(), state.health(), output));
            }
        })));
        return runner;
    }

    private void restartTimers(Runner runner, CheckDefinition check) {
        if (!check.ttl().isZero()) {
            runner.expiry.cancel(false);
            runner.expiry = thread.schedule(() -> expire(runner), check.ttl().toNanos(), TimeUnit.NANOSECONDS);
        }
        timeRemoval(runner, check);
    }

    private void timeRemoval(Runner runner, CheckDefinition check) {
        ServiceKey service = runner.check.service();
        if (check.state().health() != Health.FAILING) {
            runner.removal.cancel(false);
        } else if (runner.removal.isDone() && !check.deregisterAfter().isZero() && !service.equals(NODE)) {
            runner.removal = thread.schedule(
                    () -> drop(
                            service,
                            "its check " + check.state().id()
                                    + " was critical for longer than DeregisterCriticalServiceAfter"),
                    check.deregisterAfter().toMillis(),
                    TimeUnit.MILLISECONDS);
        }
    }

    private void drop(ServiceKey service, String reason) {
        LOG.log(Level.WARNING, "deregistering instance {0} of service {1}: {2}", service.id(), service.name(), reason);
        detach(deregister(service));
    }

    private void expire(Runner runner) {
        String output = definition(runner).state().output();
        boolean hasOutput = !output.isEmpty() && !output.startsWith("TTL expired");
        String lastOutput = hasOutput ? " (last output before timeout follows): " + output : "";
        detach(setState(runner, Health.FAILING, "TTL expired" + lastOutput));
    }

    private CheckDefinition definition(Runner runner) {
        return Objects.requireNonNull(get(runner.check.service()).checks().get(runner.check.id()));
    }

    /** Records the result of an existing check. Only a change of its health is written. */
    CompletableFuture<?> report(ServiceKey service, String checkId, Health health, String output) {
        Runner runner = Objects.requireNonNull(runners.get(checkId, service));
        CompletableFuture<?> written = setState(runner, health, output);
        restartTimers(runner, definition(runner));
        return written;
    }

    private CompletableFuture<?> setState(Runner runner, Health health, String output) {
        CheckKey key = runner.check;
        CheckDefinition before = definition(runner);
        CheckDefinition after = before.with(before.state().with(health, output));
        Entry next = get(key.service()).change(all -> all.put(key.id(), after));
        entries.put(key.service(), next);
        if (before.state().health() == health) {
            return UNCHANGED;
        }
        timeRemoval(runner, after);
        CompletableFuture<?> written = publish(key.service());
        try {
            save(next);
        } catch (IOException failure) {
            LOG.log(Level.WARNING, "cannot save the state of the check {0}: {1}", key.id(), failure);
        }
        return written;
    }

    private CompletableFuture<?> publish(ServiceKey key) {
        Entry entry = get(key);
        if (entry.service == null) {
            return CompletableFuture.allOf(entries.keySet().stream()
                    .filter(other -> !other.equals(NODE))
                    .map(this::publish)
                    .toArray(CompletableFuture<?>[]::new));
        }
        List<ConsulCheck> checks = Stream.concat(get(NODE).states().stream(), entry.states().stream())
                .map(check -> check.with(check.health(), new ProbeResult(check.health(), check.output()).reason()))
                .toList();
        return published.put(new ConsulInstance(node, entry.service, checks), location.zone(), entry.token());
    }

    CompletableFuture<?> deregister(ServiceKey key) {
        Entry entry = entries.get(key);
        if (entry == null || entry.service == null) {
            return UNCHANGED;
        }
        try {
            Files.deleteIfExists(fileOf(key));
            PlatformFiles.syncDirectory(location.directory());
        } catch (IOException failure) {
            throw unsaved(failure);
        }
        entries.remove(key);
        Future<?> unused = thread.schedule(() -> count(entry, -1), PublishedInstances.DRAIN_SECONDS, TimeUnit.SECONDS);
        failedReviews.setCount(key, 0);
        for (String check : entry.checks().keySet()) {
            Objects.requireNonNull(runners.remove(check, key)).stop();
        }
        return published.remove(entry.service);
    }

    /** Returns the tokens of all owners. */
    Set<String> tokens() {
        return entries.values().stream()
                .map(Entry::token)
                .filter(token -> !token.isEmpty())
                .collect(Collectors.toSet());
    }

    /**
     * Drops the registrations that a token no longer allows. That takes several reviews in a row, because an operator
     * who replaces a role may revoke the old one first.
     *
     * @param user empty if the cluster rejects the token
     */
    void review(String token, Optional<User> user) {
        boolean hasDropped = false;
        for (Entry entry : entries.values().stream()
                .filter(each -> each.token().equals(token))
                .toList()) {
            ServiceKey key = entry.key();
            if (user.filter(owner -> owner.permissions().mayWrite(keysOf(key))).isPresent()) {
                failedReviews.setCount(key, 0);
            } else if (failedReviews.add(key, 1) + 1 >= REVIEWS_UNTIL_DROP) {
                hasDropped = true;
                String problem =
                        user.isEmpty() ? "was deleted or has a new password" : "no longer has write permission";
                drop(key, "its owner " + entry.owner() + " " + problem);
            }
        }
        if (hasDropped && user.isEmpty() && !tokens().contains(token)) {
            published.disconnect(token);
        }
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
