package dev.pharos.testservers;

import dev.pharos.server.ServerMain;
import dev.pharos.server.embedded.LocalMemberAddress;
import dev.pharos.testkit.await.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster whose members run in processes of their own, so that a test can kill them. */
public final class ServerProcesses implements AutoCloseable {
    private static final int METRICS_TIMEOUT_MILLIS = 5_000;

    private final Path folder;
    private final List<String> clients = new ArrayList<>();
    private final List<String> peers = new ArrayList<>();
    private final List<JavaProcess> running = new ArrayList<>();

    /** Starts the members, and returns at once. */
    public ServerProcesses(Path folder, int members) {
        this.folder = folder;
        for (int number = 0; number < members; number++) {
            clients.add("127.0.0.1:" + LocalMemberAddress.reservePort());
            peers.add("http://127.0.0.1:" + LocalMemberAddress.reservePort());
        }
        for (int number = 0; number < members; number++) {
            running.add(member(number));
        }
    }

    private JavaProcess member(int number) {
        String all = IntStream.range(0, peers.size())
                .mapToObj(other -> "m" + other + "=" + peers.get(other))
                .collect(Collectors.joining(","));
        return JavaProcess.start(
                ServerMain.class,
                folder.resolve("m" + number + ".log"),
                "--name=m" + number,
                "--data-dir=" + folder.resolve("m" + number),
                "--listen-client-urls=http://" + clients.get(number),
                "--advertise-client-urls=http://" + clients.get(number),
                "--listen-peer-urls=" + peers.get(number),
                "--initial-advertise-peer-urls=" + peers.get(number),
                "--initial-cluster=" + all);
    }

    /** Returns {@code host:port} of each member. */
    public String[] endpoints() {
        return clients.toArray(String[]::new);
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
