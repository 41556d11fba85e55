package dev.pharos.discovery.registration;

import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.internal.ExponentialBackoff;
import dev.pharos.wire.internal.platform.ListeningSockets;
import dev.pharos.wire.internal.platform.OperatingSystem;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Detects the address and port at which clients reach this process, unless a {@link RegistrationRequest} specifies
 * them. Thread-safe.
 *
 * @param registry the registry's endpoints
 * @param sockets the listening sockets of this process
 * @param settings looks up a system property or environment variable; null if it isn't set
 */
record AddressDetector(List<Endpoint> registry, ListeningSockets sockets, UnaryOperator<@Nullable String> settings) {
    /**
     * Settings with which web frameworks and platforms choose an application's port. The first one that is set counts.
     */
    private static final List<String> PORT_SETTINGS = List.of("server.port", "SERVER_PORT", "PORT");

    private static final List<String> JMX_SETTINGS =
            List.of("com.sun.management.jmxremote.port", "com.sun.management.jmxremote.rmi.port");

    private static final Duration INITIAL_DELAY = Duration.ofMillis(200);
    private static final Duration MAX_DELAY = Duration.ofSeconds(5);

    private static final Pattern DEBUGGER_ADDRESS = Pattern.compile("jdwp.*address=(?:[^,]*:)?(\\d+)");

    /**
     * A detected address.
     *
     * @param host always set
     * @param port empty if the request has ports, or none was detected
     * @param problem why clients can't reach this process there; empty if they can, as far as is known
     * @param isNetworkDown whether the host is only a placeholder, because this machine has no address yet
     */
    record DetectedAddress(String host, Optional<Integer> port, String problem, boolean isNetworkDown) {
        DetectedAddress(String host, Optional<Integer> port, String problem) {
            this(host, port, problem, false);
        }

        DetectedAddress(String host, String problem) {
            this(host, Optional.empty(), problem);
        }
    }

    static AddressDetector of(List<Endpoint> registry) {
        return new AddressDetector(
                registry,
                ListeningSockets.of(OperatingSystem.current()),
                name -> System.getProperty(name, System.getenv(name)));
    }

    /** @throws IllegalStateException if a port is wanted, and the system does not show the sockets of this process */
    DetectedAddress detect(RegistrationRequest request) {
        if (request.host().isPresent()) {
            return detect(request, request.host().get());
        }
        AdvertisedAddress address = AdvertisedAddress.detect(registry);
        return address.isUnusableFor(registry)
                ? new DetectedAddress(
                        address.host(),
                        Optional.empty(),
                        address.reason()
                                + "; the instance gets calls when the network is up, or if you specify the host",
                        true)
                : detect(request, address.host());
    }

    private DetectedAddress detect(RegistrationRequest request, String host) {
        if (request.isPortWanted()) {
            return detectPort(request, host);
        }
        if (request.host().isPresent() || request.ports().isEmpty()) {
            return new DetectedAddress(host, "");
        }
        int port = request.ports().values().iterator().next();
        try {
            return detectHost(host, sockets.onPort(port));
        } catch (IOException unavailable) {
            return new DetectedAddress(host, "");
        }
    }

    /** @param open the sockets at one port; if there are none, the process doesn't listen yet, or listens elsewhere */
    private DetectedAddress detectHost(String defaultHost, List<InetSocketAddress> open) {
        boolean hasDefault = open.stream()
                .anyMatch(socket -> socket.getAddress().isAnyLocalAddress()
                        || socket.getAddress().getHostAddress().equals(defaultHost));
        if (open.isEmpty() || hasDefault) {
            return new DetectedAddress(defaultHost, "");
        }
        Optional<InetSocketAddress> reachable = open.stream()
                .filter(socket -> !socket.getAddress().isLoopbackAddress())
                .findFirst()
                .or(() -> open.stream().findFirst().filter(local -> AdvertisedAddress.isRegistryLocal(registry)));
        return reachable
                .map(socket -> new DetectedAddress(socket.getAddress().getHostAddress(), ""))
                .orElseGet(() -> new DetectedAddress(defaultHost, loopbackOnlyProblem(open)));
    }

    private static String loopbackOnlyProblem(List<InetSocketAddress> open) {
        return "this process listens only on "
                + open.stream()
                        .map(socket -> socket.getAddress().getHostAddress() + ":" + socket.getPort())
                        .toList() + ", which other machines cannot reach;"
                + " bind the server to the wildcard address 0.0.0.0";
    }

    private DetectedAddress detectPort(RegistrationRequest request, String host) {
        Optional<String> setting = PORT_SETTINGS.stream()
                .filter(name -> readPort(name).isPresent())
                .findFirst();
        Optional<Integer> configuredPort = setting.flatMap(this::readPort);
        List<InetSocketAddress> own;
        try {
            own = withoutManagementPorts(sockets.ofProcess());
        } catch (IOException unavailable) {
            return new DetectedAddress(
                    host,
                    Optional.of(configuredPort.orElseThrow(() -> new IllegalStateException(
                            "cannot detect the listening port (" + unavailable.getMessage() + "); " + advice(request),
                            unavailable))),
                    "");
        }
        if (configuredPort.isEmpty()) {
            return choosePort(request, host, own);
        }
        List<InetSocketAddress> matching = own.stream()
                .filter(socket -> socket.getPort() == configuredPort.get())
                .toList();
        if (matching.isEmpty()) {
            String otherPorts = own.isEmpty() ? "" : ", only on " + ports(own);
            String problem = setting.get() + " specifies port " + configuredPort.get()
                    + ", but this process does not listen on that port yet" + otherPorts + "; start the server, or "
                    + advice(request);
            return new DetectedAddress(host, problem);
        }
        return choosePort(request, host, matching);
    }

    private static NavigableSet<Integer> ports(List<InetSocketAddress> sockets) {
        return sockets.stream().map(InetSocketAddress::getPort).collect(Collectors.toCollection(TreeSet::new));
    }

    /** @param own the sockets of this process that may belong to the service */
    private DetectedAddress choosePort(RegistrationRequest request, String host, List<InetSocketAddress> own) {
        boolean allowsLoopback = request.host()
                .map(AdvertisedAddress::isLoopback)
                .orElseGet(() -> AdvertisedAddress.isRegistryLocal(registry));
        List<InetSocketAddress> open = own.stream()
                .filter(socket -> !socket.getAddress().isLoopbackAddress())
                .toList();
        List<InetSocketAddress> usable = open.isEmpty() && allowsLoopback ? own : open;
        NavigableSet<Integer> ports = ports(usable);
        if (ports.size() == 1) {
            String reachableHost =
                    request.host().isPresent() ? host : detectHost(host, usable).host();
            return new DetectedAddress(reachableHost, Optional.of(ports.first()), "");
        }
        if (!ports.isEmpty()) {
            String problem = "this process listens on several ports " + ports + "; " + advice(request);
            return new DetectedAddress(host, problem);
        }
        return new DetectedAddress(
                host,
                own.isEmpty()
                        ? "this process does not listen on any port yet; start the server"
                        : loopbackOnlyProblem(own));
    }

    /**
     * Repeats the detection until the predicate accepts a result. A starting application opens its ports one after the
     * other, so a port must be the only one twice in a row.
     */
    void detectUntil(RegistrationRequest request, Executor executor, Predicate<DetectedAddress> isAccepted) {
        detectUntil(
                request,
                executor,
                isAccepted,
                new DetectedAddress("", ""),
                new ExponentialBackoff(INITIAL_DELAY, MAX_DELAY));
    }

    private void detectUntil(
            RegistrationRequest request,
            Executor executor,
            Predicate<DetectedAddress> isAccepted,
            DetectedAddress previous,
            ExponentialBackoff backoff) {
        CompletableFuture.delayedExecutor(backoff.nextDelay().toMillis(), TimeUnit.MILLISECONDS, executor)
                .execute(() -> {
                    DetectedAddress current = detectAgain(request, previous);
                    boolean isStable = current.port().isEmpty() || current.equals(previous);
                    if (!isStable || !isAccepted.test(current)) {
                        if (!isStable) {
                            backoff.reset();
                        }
                        detectUntil(request, executor, isAccepted, current, backoff);
                    }
                });
    }

    /** The first detection has worked, so a failure is temporary, such as a program that could not be started. */
    private DetectedAddress detectAgain(RegistrationRequest request, DetectedAddress previous) {
        try {
            return detect(request);
        } catch (IllegalStateException unavailable) {
            return new DetectedAddress(previous.host(), String.valueOf(unavailable.getMessage()));
        }
    }

    private static String advice(RegistrationRequest request) {
        return "specify the port of the service: register(\"" + request.service() + "\", PORT, ttl)";
    }

    /** Reads a port from a setting; 0 stands for any free port, and is ignored. */
    private Optional<Integer> readPort(String setting) {
        return Optional.ofNullable(settings.apply(setting))
                .filter(value -> value.matches("[1-9]\\d{0,4}"))
                .map(Integer::valueOf);
    }

    /** Removes the ports of debuggers and JMX. */
    private List<InetSocketAddress> withoutManagementPorts(List<InetSocketAddress> all) {
        Set<Integer> managementPorts = new HashSet<>();
        JMX_SETTINGS.forEach(setting -> readPort(setting).ifPresent(managementPorts::add));
        for (String option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            Matcher debugger = DEBUGGER_ADDRESS.matcher(option);
            if (debugger.find()) {
                managementPorts.add(Integer.valueOf(debugger.group(1)));
            }
        }
        return all.stream()
                .filter(socket -> !managementPorts.contains(socket.getPort()))
                .toList();
    }
}
