package dev.pharos.server.chaos;

import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.testkit.network.ProxyNetwork;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A cluster whose members are processes, each behind a proxy. Owned by the test's thread; any thread may read the list
 * of members.
 */
final class ProxiedCluster implements AutoCloseable {
    private static final int ATTEMPTS = 100;

    private final Path folder;
    private final ProxyNetwork network;
    private final SplittableRandom random;
    private final UnaryOperator<ServerSettings> options;
    private final List<ProxiedMember> members = new CopyOnWriteArrayList<>();
    private int named;

    /**
     * Creates a cluster without members.
     *
     * @param options changes the settings that all members start with
     */
    ProxiedCluster(Path folder, SplittableRandom random, UnaryOperator<ServerSettings> options) {
        this.folder = folder;
        this.random = random;
        this.network = new ProxyNetwork(random.split());
        this.options = options;
    }

    void found(int size) {
        for (int i = 0; i < size; i++) {
            members.add(prepared());
        }
        String everybody = initialCluster(members);
        members.forEach(member -> member.launch(founding(member, everybody, "new")));
        members.forEach(ProxiedMember::awaitReady);
    }

    /** Creates a member behind its proxy, without starting it or adding it to the list of members. */
    ProxiedMember prepared() {
        String name = "m" + ++named;
        ServerSettings plain = ServerSettings.in(folder.resolve(name));
        AtomicReference<Optional<ProxiedMember>> self = new AtomicReference<>(Optional.empty());
        try {
            Files.createDirectories(plain.folder());
            int address = network.open(
                    name,
                    plain.ports().peer(),
                    () -> self.get().map(ProxiedMember::pid).orElse(0L));
            ServerSettings logging = plain.environment(
                            "GOFAIL_HTTP", "127.0.0.1:" + plain.ports().failpoints())
                    .withFlags("--log-outputs=stderr," + folder.resolve(name + ".log"));
            ProxiedMember member = new ProxiedMember(name, address, options.apply(logging));
            self.set(Optional.of(member));
            return member;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Repeats some flags: the last one of a kind counts. */
    private static ServerSettings founding(ProxiedMember member, String initialCluster, String state) {
        return member.setting()
                .withFlags("--name=" + member.name(), "--initial-advertise-peer-urls=" + member.peerUrl())
                .withFlags("--initial-cluster=" + initialCluster, "--initial-cluster-state=" + state);
    }

    private static String initialCluster(List<ProxiedMember> members) {
        return members.stream()
                .map(member -> member.name() + "=" + member.peerUrl())
                .collect(Collectors.joining(","));
    }

    /** Starts a member with an empty data directory. The cluster must have added it before. */
    void join(ProxiedMember member) {
        List<ProxiedMember> everybody = new ArrayList<>(members);
        if (!everybody.contains(member)) {
            everybody.add(member);
        }
        DurableDirectories.remove(member.setting().dataDir());
        member.launch(founding(member, initialCluster(everybody), "existing"));
        if (!members.contains(member)) {
            members.add(member);
        }
    }

    /** Removes a member that has left the cluster and whose process has ended. */
    void forget(ProxiedMember member) {
        members.remove(member);
        member.close();
    }

    ProxyNetwork network() {
        return network;
    }

    List<ProxiedMember> members() {
        return members;
    }

    ProxiedMember any(SplittableRandom chance) {
        return members.get(chance.nextInt(members.size()));
    }

    /** Returns the client ports of all members. */
    List<Integer> ports() {
        return members.stream().map(member -> member.setting().ports().client()).toList();
    }

    /** Returns the connection to a random serving member, or to any member if none is serving. */
    PlainGrpcConnection somewhere() {
        List<ProxiedMember> running =
                members.stream().filter(ProxiedMember::isServing).toList();
        return running.isEmpty()
                ? any(random).connection()
                : running.get(random.nextInt(running.size())).connection();
    }

    /** Returns the member that considers itself the leader, in the latest term; empty if there is none. */
    Optional<ProxiedMember> leader() {
        Optional<ProxiedMember> leader = Optional.empty();
        long latest = -1;
        for (ProxiedMember member : members) {
            Optional<StatusResponse> status = member.isServing() ? status(member) : Optional.empty();
            if (status.isPresent()
                    && status.get().getLeader() == status.get().getHeader().getMemberId()
                    && status.get().getRaftTerm() > latest) {
                latest = status.get().getRaftTerm();
                leader = Optional.of(member);
            }
        }
        return leader;
    }

    static Optional<StatusResponse> status(ProxiedMember member) {
        try {
            return Optional.of(member.connection().maintenance().status(StatusRequest.getDefaultInstance()));
        } catch (StatusRuntimeException gone) {
            return Optional.empty();
        }
    }

    ProxiedMember leaderOrAny() {
        for (int i = 0; i < ATTEMPTS; i++) {
            Optional<ProxiedMember> leader = leader();
            if (leader.isPresent()) {
                return leader.get();
            }
        }
        return any(random);
    }

    ProxiedMember follower() {
        ProxiedMember leader = leaderOrAny();
        List<ProxiedMember> others =
                members.stream().filter(member -> !member.equals(leader)).toList();
        return others.get(random.nextInt(others.size()));
    }

    /** Returns the members according to the cluster, with a linearizable read. */
    static List<dev.pharos.wire.proto.etcdserverpb.Member> list(PlainGrpcConnection connection) {
        MemberListResponse answer = connection
                .cluster()
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
        return answer.getMembersList();
    }

    /** Starts all members of the cluster that are down, and waits until all of them serve. */
    void startStoppedMembers() {
        List<ProxiedMember> down = members.stream()
                .filter(member -> !member.isAlive() && !member.isRemoved())
                .toList();
        down.forEach(ProxiedMember::launch);
        members.stream().filter(ProxiedMember::isAlive).forEach(ProxiedMember::awaitReady);
        members.stream().filter(ProxiedMember::isAlive).forEach(ProxiedMember::mustLive);
    }

    List<String> deathsUnasked() {
        return members.stream()
                .filter(ProxiedMember::diedUnasked)
                .map(member -> member + " died: " + member.process().describe())
                .toList();
    }

    @Override
    public void close() {
        members.forEach(ProxiedMember::goOn);
        members.forEach(ProxiedMember::close);
        network.close();
    }
}
