package dev.pharos.discovery.registration;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.watch.SelectiveListener;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.model.Subscription;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.discovery.health.FlapDampingOptions;
import dev.pharos.discovery.health.HealthMonitor;
import dev.pharos.discovery.health.HealthPublisher;
import dev.pharos.discovery.internal.RegistryAccess;
import dev.pharos.discovery.internal.SharedSessions;
import dev.pharos.discovery.metrics.DiscoveryMeter;
import dev.pharos.discovery.metrics.DiscoveryMetrics;
import dev.pharos.discovery.model.DiscoveryException;
import dev.pharos.discovery.model.DiscoveryException.Reason;
import dev.pharos.discovery.registration.AddressDetector.DetectedAddress;
import dev.pharos.discovery.registration.RegistrationOptions.Lifetime;
import dev.pharos.discovery.registration.RegistrationOptions.MissingPortPolicy;
import dev.pharos.formats.internal.ConsumerAck;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.FailoverPolicy;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.InternalRegistryKeys;
import dev.pharos.formats.registry.Presence;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.recipes.internal.retry.Timeouts;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.PersistentKey;
import dev.pharos.recipes.session.PersistentKeyState;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionListener;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * An instance of a service that this application keeps registered.
 *
 * <p><b>Guarantee.</b> Consumers see the latest description of the instance as long as this application runs and can
 * reach the cluster. The registration is restored if its lease is lost, if the whole cluster was down, or if another
 * client deletes the key.
 *
 * <p><b>Limit.</b> Consumers notice within two seconds that this process has crashed. If it hangs, if its machine
 * fails, or if the registry is etcd, they notice one TTL after its last keep-alive. An instance that is registered
 * without a port receives no calls until the port is detected. {@link #problem} explains what is missing.
 *
 * <p><b>Design.</b> A {@link PersistentKey} keeps the record in the registry, using a session that the registrations of
 * a client share. The status in the record is the worst of three inputs: the status that the application set, the
 * result of the health checks, and whether the port is known. The {@link #state} is derived on demand from the key and
 * the session:
 *
 * <pre>
 *   PENDING --written--&gt; REGISTERED --no server answers--&gt; UNCERTAIN --lease expired--&gt; LOST
 *                           ^  ^                              |                            |
 *                           |  +----------- renewed ----------+                            |
 *                           +---------------- new lease, written again --------------------+
 * </pre>
 *
 * <p>If the port is missing, {@code NO_PORT} replaces {@code REGISTERED}. While the registry rejects a write or a
 * lease, {@code REJECTED} replaces any other state.
 *
 * <p>This class is thread-safe. Listeners run on callback threads.
 */
public final class Registration implements HealthPublisher, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Registration.class.getName());

    /** How long {@link #close} tries to write the status {@code DRAINING}, the search for a cause included. */
    private static final Duration DRAIN_WRITE_TIMEOUT = Duration.ofSeconds(5);

    /** The timeout of each of the two requests that look for the cause of a failure. */
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);

    private static final String ID_TAKEN_MESSAGE = "another process has registered this id";

    private final Client client;
    private final RegistryAccess access;
    private final String label;
    private final String keyName;
    private final SharedSessions.Use sessionUse;
    private final CompletableFuture<Void> deregistered = new CompletableFuture<>();
    private final Session session;
    private final Subscription sessionSubscription;
    private final PersistentKey key;
    private final String ackPrefix;
    private final String settingsKey;
    private final RegistrationOptions options;
    private final Executor callbacks;
    private final RegistrationMetrics metrics;
    private final Optional<HealthMonitor> monitor;
    private final List<Consumer<RegistrationState>> listeners = new CopyOnWriteArrayList<>();

    @GuardedBy("this")
    private final PublishedInstance published;

    /** Completes when the port is known, or none is needed. */
    private final CompletableFuture<Void> portKnown = new CompletableFuture<>();

    /** Completes if {@link #close} finds another process in the registry, so that there is nothing to drain. */
    private final CompletableFuture<Void> idTakenAfterClose = new CompletableFuture<>();

    @GuardedBy("this")
    private Subscription leaseSubscription = () -> {};

    @GuardedBy("this")
    private boolean wasRegistered;

    @GuardedBy("this")
    private boolean isRegistered;

    @GuardedBy("this")
    private boolean closed;

    /** Owned by the tasks of {@link #callbacks}. */
    private RegistrationState notifiedState = RegistrationState.PENDING;

    private Registration(
            Client client,
            SharedSessions sessions,
            DiscoveryKeys keys,
            RegistrationRequest request,
            DetectedAddress address,
            DiscoveryMetrics metrics) {
        ServiceInstance instance = DiscoveryJsonCodec.requireReadable(request.instance(address.host(), Instant.now()));
        boolean isChecked = !request.options().checks().isEmpty();
        this.client = client;
        this.label = instance.service() + "/" + instance.id();
        this.access = new RegistryAccess(client);
        this.published = new PublishedInstance(instance, isChecked, request.isPortWanted() ? address.problem() : "");
        this.options = request.options();
        this.ackPrefix = keys.consumerAckPrefix(instance.service());
        this.settingsKey = keys.settingsKey(instance.service());
        this.callbacks = InternalClients.dispatcher(client).serialExecutor();

        this.keyName = keys.key(instance.service(), KeyType.INSTANCE, instance.id());
        this.sessionUse = sessions.use(request.options().ttl(), keyName);
        this.session = sessionUse.session();
        if (options.lifetime() != Lifetime.OTHER_PROCESS) {
            sessionUse.attend();
        }
        warn(address.problem());
        if (!published.isMissingPort()) {
            portKnown.complete(null);
        }
        Bytes keyBytes = Bytes.fromUtf8(keyName);
        Bytes value = published.encode();
        this.key = InternalSessions.startKey(
                session,
                keyBytes,
                value,
                request.takesOver(),
                InternalRegistryKeys.fencePrefix(keys.typePrefix(instance.service(), KeyType.INSTANCE)));
        this.metrics = RegistrationMetrics.start(metrics, instance.service());
        key.addListener(this::onKeyChange);
        InternalSessions.onRejectionChange(key, this::notifyListeners);
        this.sessionSubscription = session.addListener(new LeaseListener());
        this.monitor = isChecked
                ? Optional.of(HealthMonitor.start(
                        instance.service(),
                        FlapDampingOptions.defaults(),
                        request.options().checks()))
                : Optional.empty();
        monitor.ifPresent(healthMonitor -> healthMonitor.publishTo(this));
    }

    /**
     * Starts to register an instance. Doesn't block, and works while the registry is unavailable; {@link #registered}
     * completes when consumers see the instance.
     *
     * @param metrics receives each change of the state
     */
    static Registration start(
            Client client,
            SharedSessions sessions,
            DiscoveryKeys keys,
            RegistrationRequest request,
            DiscoveryMetrics metrics) {
        AddressDetector detector = AddressDetector.of(client.endpoints());
        DetectedAddress address = detector.detect(request);
        RegistrationRequest initial = initialRequest(request, address);
        Registration registration = new Registration(client, sessions, keys, initial, address, metrics);
        if (initial.isPortWanted()) {
            detector.detectUntil(
                    request,
                    InternalClients.dispatcher(client).serialExecutor(),
                    found -> registration.onDetected(found, request.ports()));
        }
        return registration;
    }

    /** While the network is down, the ports are withheld, so that no consumer calls the placeholder for the host. */
    private static RegistrationRequest initialRequest(RegistrationRequest request, DetectedAddress address) {
        if (address.isNetworkDown() && !request.ports().isEmpty()) {
            return request.withoutPorts(MissingPortPolicy.DETECT_PORT);
        }
        return address.port()
                .map(number -> request.withPort(RegistrationRequest.MAIN_PORT, number))
                .orElse(request);
    }

    /** Takes the result of a detection; returns whether detection can stop. */
    private synchronized boolean onDetected(DetectedAddress address, Map<String, Integer> requestedPorts) {
        if (closed || !published.isMissingPort()) {
            return true;
        }
        Map<String, Integer> ports = address.port()
                .map(number -> Map.of(RegistrationRequest.MAIN_PORT, number))
                .orElse(address.isNetworkDown() ? Map.of() : requestedPorts);
        if (!ports.isEmpty()) {
            update(current -> current.withAddress(address.host(), ports));
        } else if (!published.portProblem.equals(address.problem())) {
            published.portProblem = address.problem();
            warn(address.problem());
            write();
        }
        return !ports.isEmpty();
    }

    private void warn(String problem) {
        if (!problem.isEmpty()) {
            LOG.log(System.Logger.Level.WARNING, "{0} cannot be called: {1}", label, problem);
        }
    }

    /** Returns the latest description of the instance. */
    public synchronized ServiceInstance instance() {
        return published.instance;
    }

    /** Returns whether the health checks are failing, so that the instance receives no calls. */
    public synchronized boolean isFailing() {
        return published.health == InstanceStatus.FAILING;
    }

    public synchronized RegistrationState state() {
        if (closed) {
            return RegistrationState.CLOSED;
        }
        if (key.rejection().isPresent()) {
            return RegistrationState.REJECTED;
        }
        if (!isRegistered && key.state() != PersistentKeyState.PRESENT) {
            return wasRegistered ? RegistrationState.LOST : RegistrationState.PENDING;
        }
        return switch (session.state()) {
            case HELD -> published.isMissingPort() ? RegistrationState.NO_PORT : RegistrationState.REGISTERED;
            case UNCERTAIN -> RegistrationState.UNCERTAIN;
            case LOST -> RegistrationState.LOST;
        };
    }

    /**
     * Returns a human-readable explanation of why consumers cannot or should not call this instance, or an empty string
     * if there is no problem.
     */
    public synchronized String problem() {
        return switch (state()) {
            case NO_PORT, REGISTERED -> published.problem();
            case PENDING, LOST -> isIdTaken() ? ID_TAKEN_MESSAGE : unconfirmedMessage();
            case UNCERTAIN -> "the registry at " + access.endpoints() + " does not respond";
            case REJECTED -> rejectedMessage(key.rejection().orElse("the cause has just been resolved"));
            case CLOSED -> "the registration is closed";
        };
    }

    private static String rejectedMessage(String reason) {
        return "the registry rejects the registration: " + reason;
    }

    private String unconfirmedMessage() {
        return "the registry at " + access.endpoints() + " has not confirmed the registration yet";
    }

    /**
     * Waits until consumers see the instance, with its port.
     *
     * @throws DiscoveryException if the timeout elapses first. The message states the cause, which takes up to four
     *     more seconds to determine
     * @throws IllegalStateException if the registration is closed
     */
    public void awaitRegistered(Duration timeout) throws InterruptedException {
        requireOpen();
        if (!Timeouts.await(timeout, () -> portKnown.thenCompose(ready -> registered()))) {
            DiscoveryException cause = Futures.awaitInterruptibly(diagnose());
            throw new DiscoveryException(
                    cause.reason(),
                    "waited " + timeout.toMillis() + " ms for " + label + " to be registered: " + cause.getMessage(),
                    cause);
        }
    }

    private synchronized void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the registration is closed: " + label);
        }
    }

    /** Determines why the instance is not registered. The future never fails, and completes within four seconds. */
    public CompletableFuture<DiscoveryException> diagnose() {
        if (state() == RegistrationState.NO_PORT) {
            return CompletableFuture.completedFuture(new DiscoveryException(Reason.NO_PORT, problem()));
        }
        if (isIdTaken() && key.rejection().isEmpty()) {
            return CompletableFuture.completedFuture(new DiscoveryException(Reason.ID_TAKEN, ID_TAKEN_MESSAGE));
        }
        return access.checkWrite(keyName, CHECK_TIMEOUT)
                .handle((done, failure) ->
                        failure != null && CompletionCause.of(failure) instanceof DiscoveryException known
                                ? known
                                : new DiscoveryException(
                                        Reason.REGISTRY_UNREACHABLE,
                                        key.rejection()
                                                .map(Registration::rejectedMessage)
                                                .orElseGet(this::unconfirmedMessage)));
    }

    /**
     * Returns whether another process has registered the same id. In that case, this registration waits until the other
     * registration is gone.
     */
    public boolean isIdTaken() {
        return key.state() == PersistentKeyState.OWNED_BY_OTHER;
    }

    /** Returns a future that completes with the revision of the write when the latest description has been written. */
    public CompletableFuture<Long> registered() {
        return key.whenPresent();
    }

    /** Adds a listener for changes of the state. It is called for one change at a time, on callback threads. */
    public Subscription addListener(Consumer<RegistrationState> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /**
     * Changes the description of the instance atomically. Consumers see either the old or the new description, and the
     * instance does not disappear in between.
     */
    public synchronized void update(UnaryOperator<ServiceInstance> change) {
        ServiceInstance current = published.instance;
        ServiceInstance next = DiscoveryJsonCodec.requireReadable(change.apply(current));
        if (!next.service().equals(current.service()) || !next.id().equals(current.id())) {
            throw new IllegalArgumentException(
                    "cannot change the service or id of " + label + "; register a new instance instead");
        }
        requireOpen();
        published.instance = next;
        write();
        if (!published.isMissingPort() && portKnown.complete(null)) {
            notifyListeners();
        }
    }

    public void setStatus(InstanceStatus status) {
        update(current -> current.withStatus(status));
    }

    /**
     * Sets the health that the checks determined. Consumers see this status or the status that the application set,
     * whichever is worse. The reason is stored in the metadata under {@value InstanceAttributes#HEALTH}. If only the
     * reason has changed, nothing is written, because each write is sent to all consumers of the service.
     */
    @Override
    public synchronized void publish(InstanceStatus status, String reason) {
        if (!closed && published.setHealth(status, reason)) {
            write();
        }
    }

    @GuardedBy("this")
    private void write() {
        key.update(published.encode());
    }

    private void onKeyChange(PersistentKeyState state) {
        synchronized (this) {
            if (state == PersistentKeyState.PRESENT) {
                isRegistered = true;
                wasRegistered = true;
            } else if (state == PersistentKeyState.OWNED_BY_OTHER) {
                isRegistered = false;
                if (closed && isIdTaken()) {
                    idTakenAfterClose.complete(null);
                }
            }
        }
        if (state == PersistentKeyState.OWNED_BY_OTHER) {
            removeCrashedPredecessor();
        }
        notifyListeners();
    }

    /** A restarted process need not wait for the lease of its predecessor. If this fails, it waits after all. */
    private void removeCrashedPredecessor() {
        ServiceInstance own = instance();
        detach(client.kv()
                .async()
                .get(Get.key(keyName))
                .thenAccept(found -> found.first()
                        .filter(pair ->
                                Presence.of(DiscoveryJsonCodec.decodeInstance(own.service(), own.id(), pair.value()))
                                        == Presence.CRASHED)
                        .ifPresent(pair -> detach(client.kv()
                                .async()
                                .commit(Txn.when(Compare.modRevision(keyName, Operator.EQUAL, pair.modRevision()))
                                        .then(Delete.key(keyName)))))));
    }

    private void notifyListeners() {
        callbacks.execute(() -> {
            RegistrationState current = state();
            if (current != notifiedState) {
                metrics.stateChanged(notifiedState, current);
                notifiedState = current;
                listeners.forEach(listener -> listener.accept(current));
            }
        });
    }

    private final class LeaseListener implements SessionListener {
        @Override
        public void onLeaseGranted(KeepAliveLease lease) {
            synchronized (Registration.this) {
                if (!closed) {
                    leaseSubscription = lease.addListener(state -> notifyListeners());
                }
            }
        }

        @Override
        public void onLeaseLost(KeepAliveLease lease, LeaseLossReason reason) {
            synchronized (Registration.this) {
                isRegistered = false;
            }
            notifyListeners();
        }
    }

    /**
     * Deregisters the instance gracefully. This method sets the status to {@code DRAINING}, waits until all consumers
     * have seen the change or the drain timeout has elapsed, and then deletes the key. Finish the calls in progress
     * after this method returns. If the registration is already being closed, for example by the shutdown hook, this
     * method waits for that.
     */
    @Override
    public void close() {
        close(DrainMode.WAIT_FOR_UNKNOWN_CONSUMERS);
    }

    /** Determines what {@link #close(DrainMode)} does if no consumer of the service sends acknowledgements. */
    public enum DrainMode {
        /**
         * Waits for the drain delay, unless the cluster reports that no client watches the service. An etcd
         * cluster cannot report this.
         */
        WAIT_FOR_UNKNOWN_CONSUMERS,
        /** Does not wait. The application must give such consumers time by other means. */
        KNOWN_CONSUMERS_ONLY
    }

    /**
     * Deregisters the instance like {@link #close()}, but the mode determines whether to wait for consumers that send
     * no acknowledgements.
     */
    public void close(DrainMode mode) {
        if (!startDraining()) {
            deregistered.join();
            return;
        }
        try {
            monitor.ifPresent(HealthMonitor::close);
            notifyListeners();
            // Consumers may preserve an instance after its lease has expired, so any earlier write counts.
            if (InternalSessions.mayHaveBeenWritten(key)) {
                drain(mode);
            }
            sessionSubscription.close();
            key.close();
            sessionUse.end(key.closeAsync());
        } finally {
            deregistered.complete(null);
        }
    }

    private synchronized boolean startDraining() {
        if (closed) {
            return false;
        }
        // The id may belong to a successor by now.
        InternalSessions.cancelTakeOver(key);
        published.startDraining();
        write();
        closed = true;
        leaseSubscription.close();
        return true;
    }

    /** Completes when the first call of {@code close} has returned. */
    CompletableFuture<Void> whenClosed() {
        return deregistered.copy();
    }

    /**
     * Announces that the instance stops. Otherwise it would count as lost, and after a mass loss consumers would
     * preserve it.
     */
    private void drain(DrainMode mode) {
        CompletableFuture<Long> written = key.whenPresent();
        CompletableFuture<?> answered = CompletableFuture.anyOf(written, idTakenAfterClose)
                .completeOnTimeout(null, DRAIN_WRITE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        awaitUnlessRejected(answered, DRAIN_WRITE_TIMEOUT.minus(CHECK_TIMEOUT.multipliedBy(2)));
        CompletableFuture<String> cause = written.isDone()
                ? CompletableFuture.completedFuture("its session has ended")
                : diagnose().thenApply(Throwable::getMessage);
        awaitUnlessRejected(answered, DRAIN_WRITE_TIMEOUT);
        if (written.isDone() && !written.isCompletedExceptionally()) {
            new ConsumerAckWaiter(written.join(), mode).await();
        } else if (!idTakenAfterClose.isDone() && !isIdTaken()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} is stopping without a drain and may receive calls until its lease expires,"
                            + " because its status could not be written: {1}",
                    label,
                    cause.join());
        }
    }

    private void awaitUnlessRejected(CompletableFuture<?> answered, Duration timeout) {
        if (key.rejection().isEmpty()) {
            Futures.awaitCompletion(answered, timeout);
        }
    }

    /** Completes with whether other sites may call the service. Their callers can't acknowledge. Never fails. */
    private CompletableFuture<Boolean> isExported() {
        return client.kv()
                .async()
                .get(Get.key(settingsKey))
                .thenApply(found -> found.first()
                        .map(pair -> FailoverPolicy.of(DiscoveryJsonCodec.decodeSettings(pair.value())))
                        .filter(FailoverPolicy::isExported)
                        .isPresent())
                .exceptionally(unknown -> false);
    }

    /** Returns the state, with the reason if there is a problem. */
    @Override
    public synchronized String toString() {
        String reason = problem().isEmpty() ? "" : " (" + problem() + ")";
        ServiceInstance instance = published.instance;
        String address = instance.ports().isEmpty() ? instance.host() : instance.address();
        return "Registration of " + label + " at " + address + ": " + state() + reason;
    }

    /** Counts a registration by its state in {@link DiscoveryMetrics}. */
    record RegistrationMetrics(DiscoveryMetrics metrics, String service) {
        static RegistrationMetrics start(DiscoveryMetrics metrics, String service) {
            metrics.add(DiscoveryMeter.PENDING, service, 1);
            return new RegistrationMetrics(metrics, service);
        }

        void stateChanged(RegistrationState from, RegistrationState to) {
            meterOf(from).ifPresent(meter -> metrics.add(meter, service, -1));
            meterOf(to).ifPresent(meter -> metrics.add(meter, service, 1));
            if (from == RegistrationState.LOST && to != RegistrationState.CLOSED && to != RegistrationState.REJECTED) {
                metrics.add(DiscoveryMeter.REREGISTRATIONS, service, 1);
            }
        }

        private static Optional<DiscoveryMeter> meterOf(RegistrationState state) {
            return switch (state) {
                case PENDING, NO_PORT -> Optional.of(DiscoveryMeter.PENDING);
                case REGISTERED -> Optional.of(DiscoveryMeter.REGISTERED);
                case UNCERTAIN -> Optional.of(DiscoveryMeter.UNCERTAIN);
                case LOST -> Optional.of(DiscoveryMeter.LOST);
                case REJECTED -> Optional.of(DiscoveryMeter.REJECTED);
                case CLOSED -> Optional.empty();
            };
        }
    }

    /**
     * The instance as it is written to the registry: combines the status that the application set, the health that
     * checks determined, and whether the port is known. The worst one counts. Not thread-safe.
     */
    private static final class PublishedInstance {
        private static final String NOT_CHECKED = "not checked yet";

        /** With the status that the application set. */
        private ServiceInstance instance;

        private InstanceStatus health = InstanceStatus.UP;
        private String healthReason = "";

        /** Why the instance has no port; empty if it needs none. */
        private String portProblem;

        PublishedInstance(ServiceInstance instance, boolean isChecked, String portProblem) {
            this.instance = instance;
            this.portProblem = portProblem;
            if (isChecked) {
                health = InstanceStatus.FAILING;
                healthReason = NOT_CHECKED;
            }
        }

        /** Returns whether the change must be written: not if only the reason changed. */
        boolean setHealth(InstanceStatus status, String reason) {
            if (health == status && !healthReason.equals(NOT_CHECKED)) {
                return false;
            }
            health = status;
            healthReason = reason;
            return true;
        }

        void startDraining() {
            instance = instance.withStatus(InstanceStatus.DRAINING);
            // Consumers would not acknowledge the status MAINTENANCE, which counts as worse.
            if (health == InstanceStatus.MAINTENANCE) {
                health = InstanceStatus.DRAINING;
            }
        }

        /** Whether a port is needed, but not known yet. */
        boolean isMissingPort() {
            return instance.ports().isEmpty() && !portProblem.isEmpty();
        }

        /**
         * Returns why the instance gets no calls, or fewer, apart from the application's own status, or an empty
         * string.
         */
        String problem() {
            return isMissingPort() ? portProblem : healthReason;
        }

        /** Returns the value to write to the registry. */
        Bytes encode() {
            ServiceInstance published =
                    instance.withStatus(instance.status().orWorse(isMissingPort() ? InstanceStatus.FAILING : health));
            return DiscoveryJsonCodec.encode(
                    problem().isEmpty()
                            ? published
                            : published.withAttributes(
                                    published.attributes().with(InstanceAttributes.HEALTH, problem())));
        }
    }

    /**
     * Watches the acknowledgements of a service's consumers until all have processed a revision. Called by one thread
     * at a time.
     */
    private final class ConsumerAckWaiter implements WatchListener, SelectiveListener {
        /** Other applications write these keys, so only the hashes of a limited number of them are kept. */
        private static final int MAX_CONSUMERS = 100_000;

        private final long revision;
        private final DrainMode mode;
        private final Map<HashCode, Long> acknowledged = new HashMap<>();
        private final CompletableFuture<Void> delay = new CompletableFuture<Void>()
                .completeOnTimeout(null, options.drainDelay().toNanos(), TimeUnit.NANOSECONDS);
        private final CompletableFuture<Void> done = new CompletableFuture<>();
        private volatile boolean isAwaitingAck = true;
        private volatile boolean isOverflowing;

        ConsumerAckWaiter(long revision, DrainMode mode) {
            this.revision = revision;
            this.mode = mode;
        }

        /** Returns when the instance receives no new calls, or logs a warning after the drain timeout. */
        void await() {
            // Callers in other sites cannot acknowledge.
            CompletableFuture<Void> isSafe =
                    isExported().thenCompose(isExported -> isExported ? CompletableFuture.allOf(delay, done) : done);
            Watcher watcher = client.watchAsync(
                    WatchOptions.prefix(ackPrefix).withInitialState().failOnRejection(), this);
            try (watcher) {
                Futures.awaitCompletion(isSafe, options.drainTimeout());
            }
            delay.cancel(false);
            if (!done.isDone() && isAwaitingAck && !options.drainTimeout().isZero()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "{0} is stopping and may still receive calls, because not all consumers acknowledged its drain"
                                + " within {1} ms; look for an overloaded consumer, or increase the drain timeout"
                                + " to the time for which DNS, Consul or Eureka clients cache instances",
                        label,
                        Long.toString(options.drainTimeout().toMillis()));
            }
        }

        /** Without the permission to read the acknowledgements, the instance can only allow some time. */
        @Override
        public void onEnd(CallFailedException reason) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "{0} cannot see whether consumers acknowledge its drain: {1}",
                    label,
                    reason.getMessage());
            isAwaitingAck = false;
            detach(delay.thenRun(() -> done.complete(null)));
        }

        @Override
        public void onLoadStarted() {
            acknowledged.clear();
        }

        @Override
        public void onLoaded(KeyValue pair) {
            if (!InternalRegistryKeys.isFenceKey(pair.key()) && !isOverflowing) {
                acknowledged.put(
                        hashOf(pair.key()),
                        ConsumerAck.parse(pair.value().toUtf8()).revision());
                isOverflowing = acknowledged.size() > MAX_CONSUMERS;
            }
        }

        private static HashCode hashOf(Bytes key) {
            return Hashing.sha256().hashBytes(key.toByteArray());
        }

        @Override
        public void onEvents(WatchBatch batch) {
            for (WatchEvent event : batch.events()) {
                if (event.isPut()) {
                    onLoaded(event.keyValue());
                } else {
                    acknowledged.remove(hashOf(event.key()));
                }
            }
            isAwaitingAck = isOverflowing || acknowledged.values().stream().anyMatch(acked -> acked < revision);
            if (acknowledged.isEmpty() && mode == DrainMode.WAIT_FOR_UNKNOWN_CONSUMERS) {
                // There may be consumers that only read.
                detach(access.isWatched(keyName, options.drainDelay())
                        .thenCompose(isWatched -> isWatched ? delay : CompletableFuture.completedFuture(null))
                        .thenRun(() -> {
                            if (!isAwaitingAck) {
                                done.complete(null);
                            }
                        }));
            } else if (!isAwaitingAck) {
                done.complete(null);
            }
        }
    }
}
