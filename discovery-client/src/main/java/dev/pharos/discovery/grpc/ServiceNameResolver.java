package dev.pharos.discovery.grpc;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.catalog.InternalServiceViews;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.loadbalancer.InternalLoadBalancers;
import dev.pharos.discovery.loadbalancer.LoadBalancerOptions;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * gRPC name resolver for a service: sends the addresses of its instances to the channel whenever they change. If there
 * are none, it reports an error with the reason.
 *
 * <p>The channel calls it one call at a time; lookups run on the channel's offload executor.
 */
final class ServiceNameResolver extends NameResolver {
    /** What {@link PharosLoadBalancer} needs besides the addresses. */
    static final Attributes.Key<ResolvedService> RESOLVED_SERVICE = Attributes.Key.create("pharos-found");

    /**
     * Replaces the last addresses. gRPC's own policies ignore errors and empty lists while they have a connection, and
     * would keep calling an instance that was taken out of service.
     */
    static final EquivalentAddressGroup NO_INSTANCE =
            new EquivalentAddressGroup(InetSocketAddress.createUnresolved("no-instance-available.invalid", 1));

    private static final System.Logger LOG = System.getLogger(ServiceNameResolver.class.getName());

    /** How long calls wait for the registry's first response; less if it turns out to be unreachable. */
    private static final Duration INITIAL_TIMEOUT = Duration.ofSeconds(30);

    /** How long a refresh waits for the latest changes. */
    private static final long REFRESH_TIMEOUT_SECONDS = 1;

    private final ServiceView view;
    private final ServiceTarget target;
    private final LoadBalancerOptions options;
    private final Executor offloadExecutor;
    /** Requested updates since the last one began. */
    private final AtomicInteger pendingUpdates = new AtomicInteger();

    /** The addresses of the hosts. Owned by {@link #runUpdates}. */
    private Map<String, List<InetAddress>> lastResolved = Map.of();

    /** Whether the channel has the address of an instance. Owned by {@link #runUpdates}. */
    private boolean hasAddresses;

    private CompletableFuture<Void> sync = CompletableFuture.completedFuture(null);
    private @Nullable Subscription subscription;
    /** Null before {@link #start} and after {@link #shutdown}. */
    private volatile @Nullable Listener listener;
    /** Whether the registry has responded, or the timeout for that has expired. */
    private volatile boolean isInitialWaitOver;

    /**
     * All instances, whatever their status, and the options to pick one.
     *
     * @param isLeaving tests whether the instance with an ID has become unavailable since, in which case another result
     *     or an error will follow
     */
    record ResolvedService(
            ServiceSnapshot snapshot,
            LoadBalancerOptions options,
            InternalLoadBalancers.Listener listener,
            Predicate<String> isLeaving) {}

    ServiceNameResolver(ServiceView view, ServiceTarget target, Executor offloadExecutor) {
        this.view = view;
        this.target = target;
        this.options = view.options().withFilter(target.filter());
        this.offloadExecutor = offloadExecutor;
    }

    /** Returns the name for which server certificates are checked. */
    @Override
    public String getServiceAuthority() {
        // A certificate names the service, without its site.
        return target.service().endsWith(".pharos") ? view.name() : target.service();
    }

    /** Uses the older listener type, which all versions of gRPC have. */
    @Override
    public void start(Listener channelListener) {
        listener = channelListener;
        subscription = view.addListener((before, after) -> scheduleUpdate());
        whenDone(view.whenAvailable(INITIAL_TIMEOUT), (snapshot, failure) -> {
            isInitialWaitOver = true;
            scheduleUpdate();
        });
    }

    /**
     * Called after a connection failed, or without any instance: the latest changes may be missing, or a host may have
     * another address.
     */
    @Override
    public void refresh() {
        if (sync.isDone()) {
            sync = view.syncAsync()
                    .orTimeout(REFRESH_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .whenComplete((all, failure) -> scheduleUpdate());
        }
    }

    private void scheduleUpdate() {
        if (listener != null && pendingUpdates.getAndIncrement() == 0) {
            offloadExecutor.execute(this::runUpdates);
        }
    }

    /** Runs on one thread at a time. All changes that arrive meanwhile cause a single further update. */
    private void runUpdates() {
        int handled;
        do {
            handled = pendingUpdates.get();
            sendAddresses(view.snapshot());
        } while (!pendingUpdates.compareAndSet(handled, 0));
    }

    private void sendAddresses(ServiceSnapshot known) {
        ServiceSnapshot snapshot = known.forFilter(options.filter());
        Listener current = listener;
        List<ServiceInstance> matching =
                snapshot.available().stream().filter(options.filter()).toList();
        List<EquivalentAddressGroup> groups = resolve(matching);
        if (current == null) {
            return;
        }
        if (!groups.isEmpty() || hasAddresses) {
            hasAddresses = !groups.isEmpty();
            Attributes attributes = Attributes.newBuilder()
                    .set(
                            RESOLVED_SERVICE,
                            new ResolvedService(
                                    snapshot,
                                    options,
                                    InternalServiceViews.balancerListener(view),
                                    id -> hasLeftSince(known, id)))
                    .build();
            current.onAddresses(hasAddresses ? groups : List.of(NO_INSTANCE), attributes);
        }
        if (!hasAddresses && isInitialWaitOver) {
            detach(view.explain().thenAccept(cause -> {
                if (view.snapshot() == known) {
                    current.onError(Status.UNAVAILABLE
                            .withDescription(cause.getMessage())
                            .withCause(cause));
                }
            }));
        }
    }

    private boolean hasLeftSince(ServiceSnapshot known, String id) {
        ServiceSnapshot latest = view.snapshot();
        return latest != known
                && latest.forFilter(options.filter())
                        .find(id)
                        .filter(ServiceInstance::isAvailable)
                        .isEmpty();
    }

    @Override
    public void shutdown() {
        listener = null;
        if (subscription != null) {
            subscription.close();
        }
    }

    /** Returns an address group per instance, without the instances whose host has no address. May query DNS. */
    private List<EquivalentAddressGroup> resolve(List<ServiceInstance> instances) {
        Map<String, List<InetAddress>> resolved = new HashMap<>();
        List<EquivalentAddressGroup> groups = new ArrayList<>();
        for (ServiceInstance instance : instances) {
            List<SocketAddress> addresses = resolved.computeIfAbsent(instance.host(), this::lookup).stream()
                    .<SocketAddress>map(address -> new InetSocketAddress(address, target.portOf(instance)))
                    .toList();
            if (!addresses.isEmpty()) {
                Attributes attributes = Attributes.newBuilder()
                        .set(GrpcDiscovery.INSTANCE, instance)
                        .build();
                groups.add(new EquivalentAddressGroup(addresses, attributes));
            }
        }
        lastResolved = resolved;
        return groups;
    }

    /** Returns the last known addresses if DNS fails. */
    private List<InetAddress> lookup(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException unknown) {
            List<InetAddress> previous = lastResolved.getOrDefault(host, List.of());
            LOG.log(System.Logger.Level.WARNING, "cannot resolve host {0}; last known addresses: {1}", host, previous);
            return previous;
        }
    }
}
