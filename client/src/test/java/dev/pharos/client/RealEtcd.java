package dev.pharos.client;

import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.process.Signals;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An etcd cluster of separate processes. Uses the program that {@code -Dpharos.etcd=FILE} names, or the installed one.
 */
public final class RealEtcd implements AutoCloseable {
    private final Path directory;
    private final List<String> clients = new ArrayList<>();
    private final List<String> peers = new ArrayList<>();
    private final List<EtcdProcess> processes = new ArrayList<>();

    private RealEtcd(Path directory, int members) {
        this.directory = directory;
        for (int number = 0; number < members; number++) {
            clients.add(EtcdProcess.freeUrl());
            peers.add(EtcdProcess.freeUrl());
        }
        for (int number = 0; number < members; number++) {
            processes.add(run(number));
        }
    }

    /** Starts members with empty data and returns when they serve. Skips the test if there is no etcd. */
    public static RealEtcd start(Path directory, int members) {
        EtcdProcess.requireInstalled();
        RealEtcd etcd = new RealEtcd(directory, members);
        try (Client client = Client.connect(etcd.clients.toArray(new String[0]))) {
            client.rpc().kv().range(Requests.range("a"), Requests.TIMEOUT).join();
            return etcd;
        } catch (RuntimeException failure) {
            etcd.close();
            throw failure;
        }
    }

    private EtcdProcess run(int number) {
        String cluster = IntStream.range(0, peers.size())
                .mapToObj(member -> "m" + member + "=" + peers.get(member))
                .collect(Collectors.joining(","));
        return EtcdProcess.builder(directory.resolve("m" + number))
                .clientUrl(clients.get(number))
                .peerUrl(peers.get(number))
                .flags("--name=m" + number, "--initial-cluster=" + cluster)
                .launch();
    }

    public List<String> endpoints() {
        return clients;
    }

    /** Returns the index of the member with this id. */
    public int numberOf(long id) {
        for (String endpoint : clients) {
            try (Client client = Client.connect(endpoint)) {
                StatusRequest request = StatusRequest.getDefaultInstance();
                if (client.rpc()
                                .maintenance()
                                .status(request, Requests.TIMEOUT)
                                .join()
                                .getHeader()
                                .getMemberId()
                        == id) {
                    return clients.indexOf(endpoint);
                }
            }
        }
        throw new IllegalArgumentException("no member has the id " + id);
    }

    /** Suspends or resumes a member with the signal STOP or CONT. */
    public void signal(int number, String signal) throws InterruptedException {
        Signals.send(signal, processes.get(number).process());
    }

    @Override
    public void close() {
        processes.forEach(EtcdProcess::kill);
    }
}
