package dev.pharos.testservers;

import dev.pharos.server.ServerMain;
import dev.pharos.server.embedded.LocalMemberAddress;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.network.ProxyNetwork;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster whose members run in processes of their own, so that a test can kill them. */
public final class ServerProcesses implements AutoCloseable {
    private static final int METRICS_TIMEOUT_MILLIS = 5_000;

    private final Path folder;
    private final List<String> clients = new ArrayList<>();
    private final List<String> peers = new ArrayList<>();
    private final List<String> advertisedPeers = new ArrayList<>();
    private final List<String> failpoints = new ArrayList<>();
    private final List<JavaProcess> running = new CopyOnWriteArrayList<>();

    /** Starts the members, and returns at once. */
    public ServerProcesses(Path folder, int members) {
        this(folder, members, Optional.empty());
    }

    /**
     * Starts members that have failpoints, and that reach each other as {@code m0}, {@code m1} and so on in a network.
     */
    public static ServerProcesses withFaults(Path folder, int members, ProxyNetwork network) {
        return new ServerProcesses(folder, members, Optional.of(network));
    }

    private ServerProcesses(Path folder, int members, Optional<ProxyNetwork> network) {
        this.folder = folder;
        for (int number = 0; number < members; number++) {
            clients.add("127.0.0.1:" + LocalMemberAddress.reservePort());
            int port = LocalMemberAddress.reservePort();
            peers.add("http://127.0.0.1:" + port);
            advertisedPeers.add(
                    "http://127.0.0.1:" + (network.isPresent() ? proxyPort(network.get(), number, port) : port));
            network.ifPresent(present -> failpoints.add("127.0.0.1:" + LocalMemberAddress.reservePort()));
        }
        for (int number = 0; number < members; number++) {
            running.add(member(number));
        }
    }

    private int proxyPort(ProxyNetwork network, int number, int port) {
        try {
            return network.open(
                    "m" + number,
                    port,
                    () -> number < running.size() ? running.get(number).pid() : 0);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private JavaProcess member(int number) {
        String all = IntStream.range(0, peers.size())
                .mapToObj(other -> "m" + other + "=" + advertisedPeers.get(other))
                .collect(Collectors.joining(","));
        return JavaProcess.start(
                ServerMain.class,
                folder.resolve("m" + number + ".log"),
                failpoints.isEmpty() ? Map.of() : Map.of("GOFAIL_HTTP", failpoints.get(number)),
                "--name=m" + number,
                "--data-dir=" + folder.resolve("m" + number),
                "--listen-client-urls=http://" + clients.get(number),
                "--advertise-client-urls=http://" + clients.get(number),
                "--listen-peer-urls=" + peers.get(number),
                "--initial-advertise-peer-urls=" + advertisedPeers.get(number),
                "--enable-failpoints=" + !failpoints.isEmpty(),
                "--initial-cluster=" + all);
    }

    /** Returns {@code host:port} of each member. */
    public String[] endpoints() {
        return clients.toArray(String[]::new);
    }

    /** Activates a failpoint of a member that was started {@link #withFaults}. */
    public void setFailpoint(int number, String name, String term) throws IOException {
        HttpURLConnection request = (HttpURLConnection) URI.create("http://" + failpoints.get(number) + "/" + name)
                .toURL()
                .openConnection();
        request.setRequestMethod("PUT");
        request.setDoOutput(true);
        request.getOutputStream().write(term.getBytes(StandardCharsets.UTF_8));
        request.getInputStream().close();
    }

    /** Sends SIGKILL to a member, and waits for its end. */
    public void kill(int number) throws InterruptedException {
        running.get(number).kill();
    }

    /** Starts a killed member again, and returns at once. */
    public void start(int number) {
        running.set(number, member(number));
    }

    /** Asks the members in turn until one of them is the leader, and returns its number. */
    public int awaitLeader() {
        AtomicInteger asked = new AtomicInteger();
        Await.until("a member is the leader", () -> isLeader(asked.incrementAndGet() % clients.size()));
        return asked.get() % clients.size();
    }

    private boolean isLeader(int number) {
        try {
            URLConnection connection = URI.create("http://" + clients.get(number) + "/metrics")
                    .toURL()
                    .openConnection();
            connection.setReadTimeout(METRICS_TIMEOUT_MILLIS);
            try (InputStream metrics = connection.getInputStream()) {
                return new String(metrics.readAllBytes(), StandardCharsets.UTF_8).contains("\netcd_server_is_leader 1");
            }
        } catch (IOException dead) {
            return false;
        }
    }

    @Override
    public void close() {
        running.forEach(JavaProcess::close);
    }
}
