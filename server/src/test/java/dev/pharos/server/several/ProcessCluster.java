package dev.pharos.server.several;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.server.several.ClusterProcessMember.Program;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberAddResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveRequest;
import dev.pharos.wire.proto.etcdserverpb.MoveLeaderRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The members of a cluster, each in its own process. The test's thread changes it; a {@link Writer} reads it. */
final class ProcessCluster implements AutoCloseable {
    private final Path folder;
    private final List<ClusterProcessMember> members = new CopyOnWriteArrayList<>();

    /** All members, including those that never joined and those that were removed. */
    private final List<ClusterProcessMember> made = new ArrayList<>();

    ProcessCluster(Path folder) {
        this.folder = folder;
    }

    /** Starts a cluster of three Pharos members, and waits until they serve requests. */
    static ProcessCluster ofThree(Path folder) {
        return ofThree(folder, UnaryOperator.identity());
    }

    static ProcessCluster ofThree(Path folder, UnaryOperator<ServerSettings> change) {
        ProcessCluster cluster = new ProcessCluster(folder);
        try {
            cluster.found(Stream.generate(() -> cluster.make(Program.PHAROS, change))
                    .limit(3)
                    .toList());
            return cluster;
        } catch (RuntimeException | Error failure) {
            cluster.close();
            throw failure;
        }
    }

    /** Creates a member that is not running and that the cluster doesn't know. */
    ClusterProcessMember make(Program program, String... flags) {
        return make(program, plain -> plain.withFlags(flags));
    }

    ClusterProcessMember make(Program program, UnaryOperator<ServerSettings> change) {
        String name = (program == Program.PHAROS ? "p" : "e") + (made.size() + 1);
        ClusterProcessMember member =
                new ClusterProcessMember(program, name, change.apply(ServerSettings.in(folder.resolve(name))));
        made.add(member);
        return member;
    }

    /** Starts the initial members. */
    void found(List<ClusterProcessMember> founders) {
        members.addAll(founders);
        founders.forEach(founder -> founder.launch(founders, "new"));
        founders.forEach(founder -> founder.awaitReady());
    }

    /** Starts a cluster of etcd that Pharos can join. A cluster of 3.7 must first be set to 3.6, as the guide says. */
    void foundForPharos(List<ClusterProcessMember> etcds) {
        found(etcds);
        EtcdProcess.downgradeForPharos(
                etcds.stream().map(ClusterProcessMember::clientUrl).toList());
    }

    /** Adds a member to the member list of the cluster. */
    MemberAddResponse announce(ClusterProcessMember by, ClusterProcessMember added, Kind kind) {
        return Await.answer("a member is added", () -> add(by, added.peerUrl(), kind));
    }

    static MemberAddResponse add(ClusterProcessMember by, String peerUrl, Kind kind) {
        return by.connection()
                .cluster()
                .memberAdd(MemberAddRequest.newBuilder()
                        .addPeerURLs(peerUrl)
                        .setIsLearner(kind == Kind.LEARNER)
                        .build());
    }

    enum Kind {
        VOTER,
        LEARNER
    }

    /** Starts a member that was added to the member list. */
    void start(ClusterProcessMember added) {
        Await.until("a version of the cluster", () -> PeerPage.knowsVersion(leader().peerUrl()));
        // A sole member that has added a second voter has no quorum until that one runs.
        String listed = Await.until(
                        "the leader lists " + added,
                        () -> leader().membersLocally(),
                        all -> all.stream()
                                .anyMatch(each -> each.getPeerURLsList().contains(added.peerUrl())))
                .stream()
                .flatMap(each -> each.getPeerURLsList().stream()
                        .map(url -> (each.getName().isEmpty() ? added.name() : each.getName()) + "=" + url))
                .collect(Collectors.joining(","));
        members.add(added);
        added.launch(listed, "existing");
        added.awaitReady();
    }

    ClusterProcessMember join(ClusterProcessMember by, ClusterProcessMember added) {
        MemberAddResponse unused = announce(by, added, Kind.VOTER);
        start(added);
        return added;
    }

    /** Removes a member and waits until its process has ended. */
    void remove(ClusterProcessMember by, ClusterProcessMember leaving) {
        takeOut(by, leaving.id());
        if (leaving.isRunning()) {
            int exit = leaving.process().awaitEnd();
            assertThat(exit).as(leaving.process()::describe).isZero();
        }
        forget(leaving);
    }

    /** Removes a member. Also succeeds if the response to an earlier attempt was lost. */
    static void takeOut(ClusterProcessMember by, long id) {
        Await.until("a member is removed", () -> {
            try {
                var unused = by.connection()
                        .cluster()
                        .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
                return true;
            } catch (StatusRuntimeException rejection) {
                if (rejection.getStatus().getCode() == Code.NOT_FOUND) {
                    return true;
                }
                throw rejection;
            }
        });
    }

    void forget(ClusterProcessMember gone) {
        members.remove(gone);
        gone.close();
    }

    List<ClusterProcessMember> members() {
        return List.copyOf(members);
    }

    List<ClusterProcessMember> running() {
        return members.stream().filter(ClusterProcessMember::isRunning).toList();
    }

    List<ClusterProcessMember> runningBut(ClusterProcessMember one) {
        return running().stream().filter(member -> member != one).toList();
    }

    /** Returns the leader on which all running members agree. */
    ClusterProcessMember leader() {
        return Await.until("all know one leader", this::agreed, Optional::isPresent)
                .orElseThrow();
    }

    private Optional<ClusterProcessMember> agreed() {
        List<StatusResponse> said =
                running().stream().map(ClusterProcessMember::status).toList();
        List<Long> leaders =
                said.stream().map(StatusResponse::getLeader).distinct().toList();
        return leaders.size() == 1
                ? running().stream()
                        .filter(member -> member.status().getHeader().getMemberId() == leaders.get(0))
                        .findAny()
                : Optional.empty();
    }

    ClusterProcessMember follower() {
        return runningBut(leader()).get(0);
    }

    /** Moves the leadership to a member. */
    void moveLeader(ClusterProcessMember target) {
        long id = target.id();
        Await.until("the lead moves to " + target, () -> {
            ClusterProcessMember leader = leader();
            if (leader != target) {
                var unused = leader.connection()
                        .maintenance()
                        .moveLeader(
                                MoveLeaderRequest.newBuilder().setTargetID(id).build());
            }
            return leader() == target;
        });
    }

    /** Resumes or starts all members that are not running. */
    void heal() {
        members.forEach(ClusterProcessMember::resume);
        List<ClusterProcessMember> down =
                members.stream().filter(member -> !member.isRunning()).toList();
        down.forEach(ClusterProcessMember::launch);
        down.forEach(member -> member.awaitReady());
        ClusterProcessMember unused = leader();
    }

    /** Waits until all running members have the latest revision, and compares their hashes. */
    void assertEqual() {
        List<ClusterProcessMember> running = running();
        long revision = Await.answer(
                "a read", () -> running.get(0).everything().getHeader().getRevision());
        int hash = running.get(0).hash(revision);
        for (ClusterProcessMember member : running) {
            Await.until(member + " has all", () -> member.revisionHere() >= revision);
            assertThat(member.hash(revision))
                    .as("hash of %s at %d", member, revision)
                    .isEqualTo(hash);
        }
    }

    @Override
    public void close() {
        made.forEach(ClusterProcessMember::close);
    }
}
