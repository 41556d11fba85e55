package dev.pharos.discovery.registration;

import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.internal.ExponentialBackoff;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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
     */
    record DetectedAddress(String host, Optional<Integer> port, String problem) {
        DetectedAddress(String host, String problem) {
            this(host, Optional.empty(), problem);
        }
    }

    static AddressDetector of(List<Endpoint> registry) {
        return new AddressDetector(
                registry, ListeningSockets.OF_THIS_PROCESS, name -> System.getProperty(name, System.getenv(name)));
    }

    DetectedAddress detect(RegistrationRequest request) {
        String host = request.host()
                .orElseGet(() -> AdvertisedAddress.detect(registry).host());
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
    private DetectedAddress detectHost(String defaultHost, List<ListeningSocket> open) {
        boolean hasDefault = open.stream()
                .anyMatch(socket -> socket.address().isAnyLocalAddress()
                        || socket.address().getHostAddress().equals(defaultHost));
        if (open.isEmpty() || hasDefault) {
            return new DetectedAddress(defaultHost, "");
        }
        Optional<ListeningSocket> reachable = open.stream()
                .filter(socket -> !socket.isLoopback())
                .findFirst()
                .or(() -> open.stream().findFirst().filter(local -> AdvertisedAddress.isRegistryLocal(registry)));
        return reachable
                .map(socket -> new DetectedAddress(socket.address().getHostAddress(), ""))
                .orElseGet(() -> new DetectedAddress(defaultHost, loopbackOnlyProblem(open)));
    }

    private static String loopbackOnlyProblem(List<ListeningSocket> open) {
        return "this process listens only on " + open + ", which other machines cannot reach;"
                + " bind the server to the wildcard address 0.0.0.0";
    }

    private DetectedAddress detectPort(RegistrationRequest request, String host) {
        Optional<String> setting = PORT_SETTINGS.stream()
                .filter(name -> readPort(name).isPresent())
                .findFirst();
        Optional<Integer> configuredPort = setting.flatMap(this::readPort);
        List<ListeningSocket> own;
        try {
            own = withoutManagementPorts(sockets.ofProcess());
        } catch (IOException unavailable) {
            String problem = "cannot detect the listening port on this operating system; " + advice(request);
            return new DetectedAddress(host, configuredPort, configuredPort.isPresent() ? "" : problem);
        }
        if (configuredPort.isEmpty()) {
            return choosePort(request, host, own);
        }
        List<ListeningSocket> matching = own.stream()
                .filter(socket -> socket.port() == configuredPort.get())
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

    private static NavigableSet<Integer> ports(List<ListeningSocket> sockets) {
        return sockets.stream().map(ListeningSocket::port).collect(Collectors.toCollection(TreeSet::new));
    }

    /** @param own the sockets of this process that may belong to the service */
    private DetectedAddress choosePort(RegistrationRequest request, String host, List<ListeningSocket> own) {
        boolean allowsLoopback = request.host()
                .map(AdvertisedAddress::isLoopback)
                .orElseGet(() -> AdvertisedAddress.isRegistryLocal(registry));
        List<ListeningSocket> open =
                own.stream().filter(socket -> !socket.isLoopback()).toList();
        List<ListeningSocket> usable = open.isEmpty() && allowsLoopback ? own : open;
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
                    DetectedAddress current = detect(request);
                    boolean isStable = current.port().isEmpty() || current.equals(previous);
                    if (!isStable || !isAccepted.test(current)) {
                        if (!isStable) {
                            backoff.reset();
                        }
                        detectUntil(request, executor, isAccepted, current, backoff);
                    }
                });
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
    private List<ListeningSocket> withoutManagementPorts(List<ListeningSocket> all) {
        Set<Integer> managementPorts = new HashSet<>();
        JMX_SETTINGS.forEach(setting -> readPort(setting).ifPresent(managementPorts::add));
        for (String option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            Matcher debugger = DEBUGGER_ADDRESS.matcher(option);
            if (debugger.find()) {
                managementPorts.add(Integer.valueOf(debugger.group(1)));
            }
        }
        return all.stream()
                .filter(socket -> !managementPorts.contains(socket.port()))
                .toList();
    }

    /**
     * A listening TCP socket.
     *
     * @param address the local address; the wildcard address stands for all addresses of the machine
     */
    record ListeningSocket(InetAddress address, int port) {
        /** Whether only processes on this machine can connect. */
        boolean isLoopback() {
            return address.isLoopbackAddress();
        }

        @Override
        public String toString() {
            return address.getHostAddress() + ":" + port;
        }
    }

    /**
     * Lists listening TCP sockets from Linux's {@code /proc} (proc(5)). Thread-safe.
     *
     * @param process the directory of a process under {@code /proc}
     */
    record ListeningSockets(Path process) {
        static final ListeningSockets OF_THIS_PROCESS = new ListeningSockets(Path.of("/proc/self"));

        private static final int LOCAL_ADDRESS = 1;
        private static final int STATE = 3;
        private static final int INODE = 9;
        private static final String LISTENING = "0A";
        private static final int HEX_RADIX = 16;
        private static final int WORD_DIGITS = 8;

        /**
         * Returns the sockets of the process.
         *
         * @throws IOException if the system doesn't show them
         */
        List<ListeningSocket> ofProcess() throws IOException {
            Set<String> inodes = new HashSet<>();
            try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"))) {
                for (Path descriptor : descriptors) {
                    inodes.add(target(descriptor));
                }
            }
            return read(inode -> inodes.contains("socket:[" + inode + "]"));
        }

        private static String target(Path descriptor) throws IOException {
            try {
                return Files.readSymbolicLink(descriptor).toString();
            } catch (NoSuchFileException closedMeanwhile) {
                return "";
            }
        }

        /**
         * Returns the sockets of all processes on this port.
         *
         * @throws IOException if the system doesn't show them
         */
        List<ListeningSocket> onPort(int port) throws IOException {
            return read(any -> true).stream()
                    .filter(socket -> socket.port() == port)
                    .toList();
        }

        private List<ListeningSocket> read(Predicate<String> filter) throws IOException {
            List<ListeningSocket> found = new ArrayList<>();
            for (String table : List.of("net/tcp", "net/tcp6")) {
                Path file = process.resolve(table);
                // A system without IPv6 lacks the second table.
                if (table.equals("net/tcp") || Files.exists(file)) {
                    read(file, filter, found);
                }
            }
            return found;
        }

        /** Listening sockets come first, so the thousands of connections after them needn't be read. */
        private static void read(Path table, Predicate<String> filter, List<ListeningSocket> found) throws IOException {
            try (BufferedReader lines = Files.newBufferedReader(table, StandardCharsets.US_ASCII)) {
                lines.readLine();
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    String[] columns = line.strip().split("\\s+", -1);
                    if (!columns[STATE].equals(LISTENING)) {
                        return;
                    }
                    if (filter.test(columns[INODE])) {
                        found.add(parse(columns[LOCAL_ADDRESS]));
                    }
                }
            }
        }

        /** Parses an address, which is written as 32-bit words in the machine's byte order. */
        private static ListeningSocket parse(String text) throws IOException {
            int colon = text.indexOf(':');
            ByteBuffer address = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
            for (int i = 0; i < colon; i += WORD_DIGITS) {
                address.putInt(Integer.parseUnsignedInt(text.substring(i, i + WORD_DIGITS), HEX_RADIX));
            }
            return new ListeningSocket(
                    InetAddress.getByAddress(address.array()), Integer.parseInt(text.substring(colon + 1), HEX_RADIX));
        }
    }
}
