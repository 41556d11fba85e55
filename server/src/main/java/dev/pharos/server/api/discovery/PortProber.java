package dev.pharos.server.api.discovery;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.internal.Reachability;
import dev.pharos.wire.internal.Tenant;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Finds out whether the port of an instance is closed, after its connection was reset. Consumers check that too, but by
 * then another process may have taken the port. Thread-safe.
 */
final class PortProber {
    private static final int MAX_PROBES = 64;
    private static final int MAX_PROBES_PER_TENANT = 16;

    @GuardedBy("this")
    private final Multiset<Tenant> probes = HashMultiset.create();

    /**
     * Returns whether an instance refuses a connection, or false if that cannot be determined. Never fails.
     *
     * @param client the address from which the instance had connected. No other address is probed, so that a tenant
     *     cannot direct the member elsewhere.
     * @param instance reads the instance's record
     */
    CompletableFuture<Boolean> isRefused(
            Tenant tenant, InetAddress client, Supplier<CompletableFuture<Optional<ServiceInstance>>> instance) {
        if (!tryStart(tenant)) {
            return CompletableFuture.completedFuture(false);
        }
        return CompletableFuture.completedFuture(instance)
                .thenCompose(Supplier::get)
                .thenApplyAsync(found -> found.isPresent() && probe(found.get(), client), PortProber::runOnNewThread)
                .handle((isRefused, failure) -> {
                    end(tenant);
                    return failure == null && isRefused;
                });
    }

    private synchronized boolean tryStart(Tenant tenant) {
        return probes.size() < MAX_PROBES && probes.count(tenant) < MAX_PROBES_PER_TENANT && probes.add(tenant);
    }

    private synchronized void end(Tenant tenant) {
        probes.remove(tenant);
    }

    /** A name is resolved only once, so that it cannot change between the comparison and the connection. */
    private static boolean probe(ServiceInstance instance, InetAddress client) {
        InetAddress host = new InetSocketAddress(instance.host(), instance.port()).getAddress();
        return host != null
                && (host.equals(client) || (host.isLoopbackAddress() && client.isLoopbackAddress()))
                && Reachability.of(host.getHostAddress(), instance.port()) == Reachability.REFUSES;
    }

    private static void runOnNewThread(Runnable probe) {
        Thread thread = new Thread(probe, "probe-instance");
        thread.setDaemon(true);
        thread.start();
    }
}
