package dev.pharos.discovery.catalog;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.discovery.internal.RegistryAccess;
import dev.pharos.discovery.model.DiscoveryException;
import dev.pharos.discovery.model.DiscoveryException.Reason;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds out why a service has no available instance, for error messages.
 *
 * <p>However many calls fail, the registry is queried at most once a second. Thread-safe.
 */
final class AvailabilityDiagnosis {
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(4);

    /** Timeout of the first read. It is short, so that impatient callers get a cause. The read is then retried. */
    private static final Duration FIRST_TIMEOUT = Duration.ofMillis(500);

    private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** How many service names are searched for similar ones. */
    private static final int MAX_SCANNED_SERVICES = 200;

    private static final int MAX_SUGGESTIONS = 3;

    /** The character after the slash. A range that starts with it begins after all keys of a service. */
    private static final char AFTER_SLASH = '/' + 1;

    private final String service;
    private final Client client;
    private final RegistryAccess access;
    private final DiscoveryKeys keys;
    /** The prefix of all keys of the service. */
    private final String prefix;

    /** The check that is running, or the last one. */
    @GuardedBy("this")
    private @Nullable CompletableFuture<DiscoveryException> lastCheck;

    /** When the last check ended, on the monotonic clock. */
    private volatile long checkedAt;

    /** What the running check has found so far. */
    private volatile DiscoveryException latestCause;

    AvailabilityDiagnosis(String service, Client client, DiscoveryKeys keys, String prefix) {
        this.service = service;
        this.client = client;
        this.access = new RegistryAccess(client);
        this.keys = keys;
        this.prefix = prefix;
        this.latestCause = noResponseYet();
    }

    /** Says why none of the registered instances is called. At least one must be registered. */
    DiscoveryException noneAvailable(ServiceSnapshot snapshot) {
        Collection<ServiceInstance> instances = snapshot.instances();
        int available = snapshot.available().size();
        if (available > 0) {
            return new DiscoveryException(
                    Reason.NO_AVAILABLE_INSTANCE,
                    "no instance of " + service + " matches the filter (zone, version, tag, port or metadata);"
                            + " available instances: " + available);
        }
        Map<String, Long> reasons = instances.stream()
                .collect(
                        Collectors.groupingBy(ServiceInstance::unavailableReason, TreeMap::new, Collectors.counting()));
        String counts = reasons.entrySet().stream()
                .map(entry -> entry.getValue() + " " + entry.getKey())
                .collect(Collectors.joining(", "));
        String example = instances.stream()
                .filter(instance -> instance.attributes().metadata().containsKey(InstanceAttributes.HEALTH))
                .findFirst()
                .map(instance -> "; " + instance.id() + " reports: "
                        + instance.attributes().metadata().get(InstanceAttributes.HEALTH))
                .orElse("");
        return new DiscoveryException(
                Reason.NO_AVAILABLE_INSTANCE, "no instance of " + service + " is available: " + counts + example);
    }

    /**
     * Checks the registry and says why no instance is known. The future never fails, and completes after a few seconds
     * at most.
     */
    synchronized CompletableFuture<DiscoveryException> checkRegistry() {
        CompletableFuture<DiscoveryException> latest = lastCheck;
        if (latest == null || (latest.isDone() && System.nanoTime() - checkedAt > CHECK_INTERVAL_NANOS)) {
            latestCause = noResponseYet();
            latest = access.checkRead(prefix, FIRST_TIMEOUT)
                    .exceptionallyCompose(this::retryRead)
                    .thenCompose(names -> {
                        latestCause = unknownService(Set.of(service));
                        return serviceNames();
                    })
                    .handle((serviceNames, failure) -> {
                        checkedAt = System.nanoTime();
                        return failure == null ? unknownService(serviceNames) : registryFailure(failure);
                    });
            lastCheck = latest;
        }
        return latest.copy();
    }

    private CompletableFuture<Long> retryRead(Throwable failure) {
        latestCause = registryFailure(failure);
        return latestCause.reason() == Reason.REGISTRY_UNREACHABLE
                ? access.checkRead(prefix, CHECK_TIMEOUT.minus(FIRST_TIMEOUT))
                : CompletableFuture.failedFuture(failure);
    }

    /** Returns what is known before {@link #checkRegistry} completes. */
    DiscoveryException latestCause() {
        return latestCause;
    }

    private DiscoveryException noResponseYet() {
        return new DiscoveryException(
                Reason.REGISTRY_UNREACHABLE,
                service + " cannot be found: the registry at " + access.endpoints() + " has not responded yet");
    }

    /** The error after a timeout, with the cause if one is known by now. */
    DiscoveryException timedOut(Duration timeout) {
        DiscoveryException known = checkRegistry().getNow(null);
        boolean isReadable = known == null || known.reason() == Reason.UNKNOWN_SERVICE;
        return new DiscoveryException(
                Reason.REGISTRY_UNREACHABLE,
                "waited " + timeout.toMillis() + " ms for the registry at " + access.endpoints()
                        + " to list the instances of " + service + (isReadable ? "" : ": " + known.getMessage()),
                known);
    }

    private DiscoveryException registryFailure(Throwable failure) {
        Throwable cause = CompletionCause.of(failure);
        Reason reason = cause instanceof DiscoveryException known ? known.reason() : Reason.REGISTRY_UNREACHABLE;
        return new DiscoveryException(reason, service + " cannot be found: " + cause.getMessage(), cause);
    }

    private DiscoveryException unknownService(Set<String> serviceNames) {
        String similar = serviceNames.stream()
                .filter(name -> !name.equals(service) && isSimilar(name, service))
                .limit(MAX_SUGGESTIONS)
                .collect(Collectors.joining(" or "));
        String advice = similar.isEmpty() ? "" : "; did you mean " + similar + "?";
        return new DiscoveryException(
                Reason.UNKNOWN_SERVICE,
                "no instance of " + service + " is registered at " + access.endpoints()
                        + (serviceNames.isEmpty() ? "; the registry contains no services" : advice));
    }

    /**
     * Whether the names differ by a typing error: only in case, one is a prefix of the other, or at most two adjacent
     * characters differ.
     */
    private static boolean isSimilar(String name, String other) {
        if (name.equalsIgnoreCase(other)) {
            return true;
        }
        int shorter = Math.min(name.length(), other.length());
        int start = 0;
        while (start < shorter && name.charAt(start) == other.charAt(start)) {
            start++;
        }
        int end = 0;
        while (end < shorter - start
                && name.charAt(name.length() - 1 - end) == other.charAt(other.length() - 1 - end)) {
            end++;
        }
        int differing = Math.max(name.length(), other.length()) - start - end;
        return start == shorter || (differing <= 2 && differing < shorter);
    }

    /** Reads the names of all services, or returns only this one if the user may not read the others. */
    private CompletableFuture<Set<String>> serviceNames() {
        return prefix.startsWith(keys.rootPrefix())
                ? serviceNamesFrom(RegistryAccess.startOfNameSearch(keys), new TreeSet<>())
                        .exceptionally(rejected -> Set.of(service))
                : CompletableFuture.completedFuture(Set.of(service));
    }

    /** Reads one key per service, since a service may have thousands of keys. */
    private CompletableFuture<Set<String>> serviceNamesFrom(String key, Set<String> names) {
        Bytes end = KeyRange.prefixEnd(Bytes.fromUtf8(keys.rootPrefix()));
        Get next = Get.range(KeyRange.from(Bytes.fromUtf8(key), end)).keysOnly().limit(1);
        return client.kv().async().withTimeout(CHECK_TIMEOUT).get(next).thenCompose(page -> {
            if (page.first().isEmpty() || names.size() == MAX_SCANNED_SERVICES) {
                return CompletableFuture.completedFuture(names);
            }
            String path = page.first().get().key().toUtf8();
            String name = path.substring(keys.rootPrefix().length()).split("/", -1)[0];
            names.add(name);
            return serviceNamesFrom(keys.rootPrefix() + name + AFTER_SLASH, names);
        });
    }
}
