package dev.pharos.discovery.faults;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.server.ServerMain;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A cluster whose members run in processes of their own. */
final class ServerProcesses implements AutoCloseable {
    private static final int MEMBERS = 3;

    private final Path folder;
    private final List<String> clients = new ArrayList<>();
    private final List<String> peers = new ArrayList<>();
    private final List<JavaProcess> running = new ArrayList<>();

    ServerProcesses(Path folder) {
        this.folder = folder;
        for (int number = 0; number < MEMBERS; number++) {
            clients.add(freeAddress());
            peers.add(freeAddress());
        }
        for (int number = 0; number < MEMBERS; number++) {
            running.add(member(number));
        }
    }

    private static String freeAddress() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "http://127.0.0.1:" + socket.getLocalPort();
        } catch (IOException exhausted) {
            throw new UncheckedIOException(exhausted);
        }
    }

    private JavaProcess member(int number) {
        String all = IntStream.range(0, MEMBERS)
                .mapToObj(other -> "m" + other + "=" + peers.get(other))
                .collect(Collectors.joining(","));
        return JavaProcess.start(
                ServerMain.class,
                folder.resolve("m" + number + ".log"),
                "--name=m" + number,
                "--data-dir=" + folder.resolve("m" + number),
                "--listen-client-urls=" + clients.get(number),
                "--advertise-client-urls=" + clients.get(number),
                "--listen-peer-urls=" + peers.get(number),
                "--initial-advertise-peer-urls=" + peers.get(number),
                "--initial-cluster=" + all);
    }

    String[] endpoints() {
        return clients.toArray(String[]::new);
    }

    void kill(int number) throws InterruptedException {
        running.get(number).kill();
    }

    void start(int number) {
        running.set(number, member(number));
    }

    /** Asks the members in turn until one of them is the leader. */
    int leader(Client client) {
        for (int number = 0; ; number = (number + 1) % MEMBERS) {
            if (isLeader(client.forEndpoint(Endpoint.parse(clients.get(number))))) {
                return number;
            }
        }
    }

    private static boolean isLeader(Client member) {
        try {
            StatusResponse status = Futures.await(
                    member.rpc().maintenance().status(StatusRequest.getDefaultInstance(), Duration.ofSeconds(1)));
            return status.getLeader() == status.getHeader().getMemberId();
        } catch (CallFailedException dead) {
            return false;
        }
    }

    @Override
    public void close() {
        running.forEach(JavaProcess::close);
    }
}
