package dev.pharos.haproxy.registry;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.gson.Gson;
import com.google.gson.JsonParser;
import dev.pharos.client.internal.CallbackThreadPool;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.haproxy.files.AtomicFileWriter;
import dev.pharos.haproxy.files.TextFile;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Replaces the host names of instances by their addresses. HAProxy would look them up one by one in every check and
 * every reload, so one name whose DNS server doesn't respond would delay all services. Here, each service has at most
 * one background thread, and only waits for its own names. A name keeps its last address while lookups fail, also
 * after a restart.
 *
 * <p>Not thread-safe.
 */
public final class HostResolver {
    /** The key in the metadata of an instance for the name that it has registered. */
    static final String HOST_NAME = "host-name";

    private static final System.Logger LOG = System.getLogger(HostResolver.class.getName());
    private static final Duration REFRESH = Duration.ofSeconds(30);

    /** The first configuration replaces one that has the instances, so it waits longer for them. */
    private static final Duration FIRST_WAIT = Duration.ofSeconds(5);

    private static final Duration WAIT = Duration.ofMillis(200);
    private static final String BYTE = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IP4 = Pattern.compile(BYTE + "(\\." + BYTE + "){3}");
    private static final Pattern IP6 = Pattern.compile("\\p{XDigit}{0,4}(:\\p{XDigit}{0,4}){2,7}");
    private static final Pattern NAME = Pattern.compile("[\\w.:-]{1,253}");

    private final Function<String, List<String>> dns;
    private final Path file;
    private final Runnable whenChanged;
    private final Executor threads = CallbackThreadPool.create();
    private final Map<String, Lookups> byService = new HashMap<>();
    private CompletableFuture<?> timer = CompletableFuture.completedFuture(null);
    private Duration wait = FIRST_WAIT;
    private Map<String, String> saved;

    /** The names of one service. */
    private final class Lookups {
        private final Map<String, String> addresses = new ConcurrentHashMap<>();
        private volatile Set<String> wanted = Set.of();
        private Set<String> asked = Set.of();
        private long askedAt;
        private CompletableFuture<?> task = CompletableFuture.completedFuture(null);

        /** Starts lookups if they are due; returns whether some are for new names. */
        boolean start(Set<String> names, long now) {
            wanted = names;
            addresses.keySet().retainAll(names);
            names.forEach(name -> addresses.computeIfAbsent(name, saved::get));
            boolean hasNew = !asked.containsAll(names);
            if (!task.isDone() || (!hasNew && now - askedAt < REFRESH.toNanos())) {
                asked = asked.stream().filter(names::contains).collect(Collectors.toSet());
                return false;
            }
            asked = names;
            askedAt = now;
            task = CompletableFuture.runAsync(() -> names.forEach(this::lookUp), threads);
            detach(task.thenRun(whenChanged));
            return hasNew;
        }

        /** Keeps the known address if it is still valid, because DNS servers rotate their responses. */
        private void lookUp(String name) {
            List<String> found = wanted.contains(name) ? dns.apply(name) : List.of();
            if (!found.isEmpty() && !found.contains(addresses.getOrDefault(name, ""))) {
                addresses.put(name, found.get(0));
                whenChanged.run();
            }
        }
    }

    /**
     * Creates a resolver that knows the names in a file, if there is one.
     *
     * @param dns returns the addresses of a name, or none; may block
     * @param file where it saves the addresses
     * @param whenChanged is called on another thread when {@link #resolve} should be called again
     */
    HostResolver(Function<String, List<String>> dns, Path file, Runnable whenChanged) {
        this.dns = dns;
        this.file = file;
        this.whenChanged = whenChanged;
        this.saved = load(file);
    }

    private static Map<String, String> load(Path file) {
        Map<String, String> addresses = new HashMap<>();
        try {
            JsonParser.parseString(AtomicFileWriter.read(file).orElse("{}"))
                    .getAsJsonObject()
                    .asMap()
                    .forEach((name, address) -> addresses.put(name, address.getAsString()));
        } catch (IOException | RuntimeException unusable) {
            LOG.log(System.Logger.Level.WARNING, "cannot read the saved host addresses: {0}", unusable.toString());
        }
        return addresses;
    }

    private void save() {
        Map<String, String> addresses = new HashMap<>();
        byService.values().forEach(lookups -> addresses.putAll(lookups.addresses));
        try {
            if (!addresses.equals(saved)) {
                saved = addresses;
                AtomicFileWriter.put(List.of(new TextFile(file, new Gson().toJson(addresses))));
            }
        } catch (IOException failure) {
            LOG.log(System.Logger.Level.WARNING, "cannot save the addresses of host names: {0}", failure.toString());
        }
    }

    /** Asks the system's resolver. */
    static List<String> askSystem(String name) {
        try {
            return List.of(InetAddress.getAllByName(name)).stream()
                    .map(InetAddress::getHostAddress)
                    .toList();
        } catch (UnknownHostException unknown) {
            // The status names the instances that have no address.
            return List.of();
        }
    }

    /** Parses an IP address in a notation that all applications parse in the same way. Never asks DNS. */
    public static Optional<InetAddress> parseAddress(String text) {
        try {
            if (IP4.matcher(text).matches()) {
                return Optional.of(InetAddress.getByName(text));
            }
            return IP6.matcher(text).matches()
                    ? Optional.of(InetAddress.getByName("[" + text + "]")).filter(Inet6Address.class::isInstance)
                    : Optional.empty();
        } catch (UnknownHostException malformed) {
            return Optional.empty();
        }
    }

    /** Replaces the names whose addresses are known. Waits a moment for new ones. */
    void resolve(Map<String, ServiceSnapshot> services) {
        long now = System.nanoTime();
        List<CompletableFuture<?>> started = new ArrayList<>();
        Map<String, Lookups> used = new HashMap<>();
        services.forEach((service, snapshot) -> {
            Set<String> names = snapshot.instances().stream()
                    .map(ServiceInstance::host)
                    .filter(host ->
                            parseAddress(host).isEmpty() && NAME.matcher(host).matches())
                    .collect(Collectors.toSet());
            if (!names.isEmpty()) {
                Lookups lookups = byService.computeIfAbsent(service, first -> new Lookups());
                used.put(service, lookups);
                if (lookups.start(names, now)) {
                    started.add(lookups.task);
                }
            }
        });
        byService.forEach((service, lookups) -> lookups.wanted = used.containsKey(service) ? lookups.wanted : Set.of());
        byService.values().removeIf(lookups -> lookups.wanted.isEmpty() && lookups.task.isDone());
        CompletableFuture.allOf(started.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, wait.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        wait = WAIT;
        used.forEach((service, lookups) -> services.computeIfPresent(service, (same, old) -> replace(old, lookups)));
        save();
        if (!used.isEmpty() && timer.isDone()) {
            timer = new CompletableFuture<>().completeOnTimeout(null, REFRESH.toMillis(), TimeUnit.MILLISECONDS);
            detach(timer.thenRun(whenChanged));
        }
    }

    private static ServiceSnapshot replace(ServiceSnapshot service, Lookups lookups) {
        ServiceSnapshot resolved = service;
        for (ServiceInstance named : service.instances()) {
            String address = lookups.addresses.get(named.host());
            if (address != null) {
                ServiceInstance instance = named.withAddress(address, named.ports())
                        .withAttributes(named.attributes().with(HOST_NAME, named.host()));
                resolved = service.preserved().contains(named.id())
                        ? resolved.withPreserved(instance)
                        : resolved.with(instance);
            }
        }
        return resolved;
    }
}
