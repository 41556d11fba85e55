package dev.pharos.agent;

import dev.pharos.agent.etcd.EtcdProxy;
import dev.pharos.agent.etcd.ProxyTls;
import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.client.Client;
import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.internal.platform.OperatingSystem;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The listeners and other components of a running agent, which are closed in reverse start order. */
final class AgentLifecycle implements AutoCloseable {
    static final System.Logger LOG = System.getLogger(AgentLifecycle.class.getName());
    private static final Pattern ADDRESS = Pattern.compile("(?:\\[?(.*?)]?:)?(\\d{1,5})");

    interface Startup {
        void run() throws IOException;
    }

    interface Listener {
        AutoCloseable open(InetSocketAddress address) throws IOException;
    }

    /** Newest first. */
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();

    private final AgentMemoryPlan memory = own(new AgentMemoryPlan());

    AgentMemoryPlan memory() {
        return memory;
    }

    /** Runs a start-up, and closes its parts if it fails. */
    void start(Startup startup) throws IOException {
        try {
            startup.run();
        } catch (IOException | RuntimeException failure) {
            close();
            throw failure;
        }
    }

    <T extends AutoCloseable> T own(T part) {
        parts.push(part);
        return part;
    }

    /** Parses an address flag; empty for {@code off}. A bare port means loopback, and {@code :PORT} all interfaces. */
    static Optional<InetSocketAddress> parseAddress(String flag, String text) {
        if (text.equals("off")) {
            return Optional.empty();
        }
        Matcher parts = ADDRESS.matcher(text);
        int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
        if (port < 1 || port > 65_535 || text.contains("://")) {
            throw new IllegalArgumentException(flag + " must be HOST:PORT or off, not \"" + text + "\"");
        }
        try {
            return Optional.of(
                    "".equals(parts.group(1))
                            ? new InetSocketAddress(port)
                            : new InetSocketAddress(InetAddress.getAllByName(parts.group(1))[0], port));
        } catch (IOException unknown) {
            throw new IllegalArgumentException(flag + " has an unknown host: " + unknown.getMessage(), unknown);
        }
    }

    /** Opens a listener at the address of a flag, unless that is {@code off}. */
    void listen(String protocol, String flag, String value, Listener listener) throws IOException {
        Optional<InetSocketAddress> address = parseAddress(flag, value);
        if (address.isEmpty()) {
            return;
        }
        String text = NetUtil.toSocketAddressString(address.get());
        try {
            own(listener.open(address.get()));
        } catch (IOException unusable) {
            throw new IOException(
                    "cannot serve " + protocol + " at " + text + " (" + unusable.getMessage() + "); choose another "
                            + flag,
                    unusable);
        }
        LOG.log(Level.INFO, "serving {0} at {1}", protocol, text);
    }

    /**
     * Opens the etcd endpoint.
     *
     * @param client is closed with the agent; nothing else should use it, because the endpoint runs on its event loop
     */
    EtcdProxy openEndpoint(EndpointFlags flags, String address, Client client, Path dataDir) throws IOException {
        own(client);
        InetSocketAddress socket = parseAddress("--listen-addr", address)
                .orElseThrow(() -> new IllegalArgumentException(
                        "--listen-addr must be HOST:PORT; off is not allowed for this command"));
        if (client.endpoints().stream().anyMatch(member -> isAt(member, socket))) {
            throw new IllegalArgumentException(
                    "the agent would forward to itself: --endpoints or ETCDCTL_ENDPOINTS contains " + address
                            + "; list the cluster members instead, or choose another --listen-addr");
        }
        Optional<ProxyTls> tls = flags.tls(dataDir, socket);
        if (tls.isEmpty() && !socket.getAddress().isLoopbackAddress()) {
            LOG.log(
                    Level.WARNING,
                    "the etcd endpoint at {0} is reachable from the network without TLS; add --cert-file and"
                            + " --key-file",
                    address);
        }
        flags.ignoredFlags().forEach(line -> LOG.log(Level.WARNING, line));
        EtcdProxy proxy = own(new EtcdProxy(client, flags.proxy(hostName(), address), memory));
        listen("the etcd API", "--listen-addr", address, same -> proxy.listen(flags.listener(socket, tls)));
        String metricsUrl = EndpointFlags.given(flags.metricsUrl).orElse("off");
        boolean isSecure = metricsUrl.startsWith("https://");
        if (isSecure && tls.isEmpty()) {
            throw new IllegalArgumentException("--metrics-addr with https:// requires --cert-file and --key-file");
        }
        listen(
                "/health and /metrics",
                "--metrics-addr",
                metricsUrl.replaceFirst("^https?://", ""),
                metrics -> proxy.listenForMonitoring(metrics, isSecure ? tls : Optional.empty()));
        return proxy;
    }

    /** Whether a listener at this address would get the connections to a member, as far as can be told without DNS. */
    static boolean isAt(Endpoint member, InetSocketAddress listener) {
        if (member.path().isPresent() || member.port() != listener.getPort()) {
            return false;
        }
        String host = member.host().equals("localhost") ? "127.0.0.1" : member.host();
        return host.equals(listener.getAddress().getHostAddress())
                || (host.equals("127.0.0.1") && listener.getAddress().isAnyLocalAddress());
    }

    /** Asks the system, because Java would ask DNS, which may be this very agent. */
    static String hostName() {
        return OperatingSystem.hostName().orElse("localhost");
    }

    @Override
    public void close() {
        while (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } catch (Exception failure) {
                LOG.log(Level.WARNING, "a component of the agent did not stop cleanly", failure);
            }
        }
    }
}
