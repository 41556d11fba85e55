package dev.pharos.samples.demo;

import dev.pharos.client.Client;
import dev.pharos.client.model.Endpoint;
import dev.pharos.samples.demo.ChildProcessMain.Part;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The registry: a cluster of Pharos members, each in its own process. Thread-safe. */
final class ClusterProcesses implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Below the ephemeral ports of the operating system, so that a port stays free until the member has started. */
    private static final int MIN_PORT = 15_000;

    private static final int MAX_PORT = 32_000;

    private static final Set<Integer> USED_PORTS = ConcurrentHashMap.newKeySet();

    private record Member(String name, String clientUrl, String peerUrl) {
        static Member create(String name) {
            return new Member(name, freeUrl(), freeUrl());
        }
    }

    private final Path directory;
    private final List<Member> members;
    private final Map<String, JavaProcess> running = new ConcurrentHashMap<>();
    private final Client client;

    /** Starts the members without waiting for them. */
    ClusterProcesses(Path directory, String... names) {
        this.directory = directory;
        this.members = Stream.of(names).map(Member::create).toList();
        this.client = Client.connect(endpoints());
        members.forEach(this::start);
    }

    /** Returns a URL with a free port; a different one for each call. */
    static String freeUrl() {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(MIN_PORT, MAX_PORT);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                if (USED_PORTS.add(port)) {
                    return "http://127.0.0.1:" + socket.getLocalPort();
                }
            } catch (IOException taken) {
                // The port is in use; try another one.
            }
        }
    }

    String[] endpoints() {
        return members.stream().map(Member::clientUrl).toArray(String[]::new);
    }

    private void start(Member member) {
        String all = members.stream()
                .map(other -> other.name() + "=" + other.peerUrl())
                .collect(Collectors.joining(","));
        List<String> flags = List.of(
                "--name=" + member.name(),
                "--data-dir=" + directory.resolve(member.name()),
                "--listen-client-urls=" + member.clientUrl(),
                "--advertise-client-urls=" + member.clientUrl(),
                "--listen-peer-urls=" + member.peerUrl(),
                "--initial-advertise-peer-urls=" + member.peerUrl(),
                "--initial-cluster=" + all);
        running.put(member.name(), JavaProcess.start(Part.MEMBER, member.name(), directory, flags));
    }

    /** Starts the members that were killed. */
    void restart() {
        members.stream().filter(member -> !running.containsKey(member.name())).forEach(this::start);
    }

    /** Waits until all members have a leader. */
    void awaitAll(ReadinessWait wait) throws InterruptedException {
        wait.awaitReady(() -> roles().entrySet().stream()
                .filter(member -> member.getValue() == MemberRole.WAITING)
                .flatMap(member -> Optional.ofNullable(running.get(member.getKey())).stream())
                .map(JavaProcess::progress)
                .toList());
    }

    /** Waits until all members have a leader, and kills the leader. */
    String killLeader(ReadinessWait wait) throws InterruptedException {
        Optional<String> leader = Optional.empty();
        while (leader.isEmpty()) {
            awaitAll(wait);
            leader = roles().entrySet().stream()
                    .filter(member -> member.getValue() == MemberRole.LEADER)
                    .map(Map.Entry::getKey)
                    .findFirst();
        }
        Optional.ofNullable(running.remove(leader.get())).ifPresent(JavaProcess::close);
        return leader.get();
    }

    /** The current role of each member. */
    Map<String, MemberRole> roles() {
        Map<String, CompletableFuture<MemberRole>> pending = new TreeMap<>();
        members.forEach(member -> pending.put(member.name(), fetchRole(member)));
        Map<String, MemberRole> roles = new TreeMap<>();
        pending.forEach((name, role) -> roles.put(name, role.join()));
        return roles;
    }

    private CompletableFuture<MemberRole> fetchRole(Member member) {
        if (!running.containsKey(member.name())) {
            return CompletableFuture.completedFuture(MemberRole.KILLED);
        }
        return client.forEndpoint(Endpoint.parse(member.clientUrl()))
                .rpc()
                .maintenance()
                .status(StatusRequest.getDefaultInstance(), TIMEOUT)
                .handle((status, failure) -> failure == null ? roleIn(status) : MemberRole.WAITING);
    }

    private static MemberRole roleIn(StatusResponse status) {
        if (status.getLeader() == 0) {
            return MemberRole.WAITING;
        }
        return status.getLeader() == status.getHeader().getMemberId() ? MemberRole.LEADER : MemberRole.FOLLOWER;
    }

    @Override
    public void close() {
        client.close();
        running.values().forEach(JavaProcess::close);
    }

    /** The role of a cluster member. */
    enum MemberRole {
        LEADER,
        FOLLOWER,
        /** The process is running, but does not respond yet or has no leader. */
        WAITING,
        KILLED
    }
}
