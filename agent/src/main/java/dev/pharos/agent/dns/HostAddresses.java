package dev.pharos.agent.dns;

import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.wire.internal.Tenant;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The addresses of the host names that instances have registered. The system's resolver blocks for seconds if a DNS
 * server is silent, so each service may occupy only a few threads, and delays only its own names. A name keeps its last
 * addresses while lookups fail. Thread-safe; nothing blocks.
 */
final class HostAddresses implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(HostAddresses.class.getName());
    private static final Duration REFRESH = Duration.ofSeconds(30);
    private static final int THREADS = 64;
    private static final int THREADS_PER_SERVICE = 2;
    private static final int MAX_WAITING_PER_SERVICE = 10_000;

    private final Function<String, List<InetAddress>> dns;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("host-names", true));
    private final FairExecutor lookups = new FairExecutor(threads, MAX_WAITING_PER_SERVICE, THREADS_PER_SERVICE);

    /** Only has the names that are registered, so the limits of the registry's copy also bound this map. */
    private final Map<String, Map<String, Host>> byService = new ConcurrentHashMap<>();

    /** @param dns returns the addresses of a name, or none; may block */
    HostAddresses(Function<String, List<InetAddress>> dns) {
        this.dns = dns;
        threads.allowCoreThreadTimeOut(true);
    }

    static List<InetAddress> askSystem(String name) {
        try {
            return List.of(InetAddress.getAllByName(name));
        } catch (UnknownHostException unknown) {
            LOG.log(Level.WARNING, "cannot resolve the host of an instance: {0}", unknown.getMessage());
            return List.of();
        }
    }

    /** Replaces the names of a service, and starts to resolve the new ones. One thread at a time may call it. */
    void update(String service, Set<String> names) {
        Map<String, Host> before = byService.getOrDefault(service, Map.of());
        Map<String, Host> hosts = names.stream()
                .collect(Collectors.toMap(
                        name -> name, name -> before.containsKey(name) ? before.get(name) : new Host(service, name)));
        byService.compute(service, (same, replaced) -> hosts.isEmpty() ? null : hosts);
        hosts.values().forEach(Host::refreshIfDue);
    }

    /** Returns the addresses of a service's host; none while the name isn't resolved. */
    List<InetAddress> get(String service, String name) {
        Host host = byService.getOrDefault(service, Map.of()).get(name);
        if (host == null) {
            return List.of();
        }
        host.refreshIfDue();
        return host.addresses;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private final class Host {
        private final String service;
        private final String name;
        private final AtomicBoolean isLookingUp = new AtomicBoolean();
        private volatile long dueNanos = System.nanoTime();
        private volatile List<InetAddress> addresses = List.of();

        Host(String service, String name) {
            this.service = service;
            this.name = name;
        }

        void refreshIfDue() {
            if (System.nanoTime() - dueNanos >= 0 && isLookingUp.compareAndSet(false, true)) {
                try {
                    lookups.of(new Tenant(Tenant.Kind.USER, service)).execute(this::lookUp);
                } catch (RejectedExecutionException busyOrClosed) {
                    // The next query for this host tries again.
                    isLookingUp.set(false);
                }
            }
        }

        private void lookUp() {
            try {
                boolean isRegistered = byService.getOrDefault(service, Map.of()).get(name) == this;
                List<InetAddress> found = isRegistered ? dns.apply(name) : List.of();
                if (!found.isEmpty()) {
                    addresses = found;
                }
            } finally {
                dueNanos = System.nanoTime() + REFRESH.toNanos();
                isLookingUp.set(false);
            }
        }
    }
}
