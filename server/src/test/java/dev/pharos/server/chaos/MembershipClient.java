package dev.pharos.server.chaos;

import dev.pharos.testkit.await.Pause;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveRequest;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Changes the membership of a cluster. Repeats each request until the member list shows the change, because a request
 * that was rejected or got no response may have taken effect. Owned by the test's thread.
 */
final class MembershipClient {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final ProxiedCluster cluster;
    private final ClientErrorCounts counts;

    MembershipClient(ProxiedCluster cluster, ClientErrorCounts counts) {
        this.cluster = cluster;
        this.counts = counts;
    }

    void addVoter(ProxiedMember member) {
        add(member, MemberAddRequest.newBuilder());
    }

    void addLearner(ProxiedMember member) {
        add(member, MemberAddRequest.newBuilder().setIsLearner(true));
    }

    private void add(ProxiedMember member, MemberAddRequest.Builder request) {
        MemberAddRequest addition = request.addPeerURLs(member.peerUrl()).build();
        retryUntil(
                "add " + member,
                list -> find(list, member).isPresent(),
                (to, list) -> to.cluster().memberAdd(addition));
    }

    void remove(ProxiedMember member) {
        retryUntil(
                "remove " + member,
                list -> find(list, member).isEmpty(),
                (to, list) -> to.cluster()
                        .memberRemove(MemberRemoveRequest.newBuilder()
                                .setID(find(list, member).orElseThrow().getID())
                                .build()));
    }

    void promote(ProxiedMember member) {
        retryUntil(
                "promote " + member,
                list -> !find(list, member).orElseThrow().getIsLearner(),
                (to, list) -> to.cluster()
                        .memberPromote(MemberPromoteRequest.newBuilder()
                                .setID(find(list, member).orElseThrow().getID())
                                .build()));
    }

    private interface Request {
        Object ask(PlainGrpcConnection connection, List<dev.pharos.wire.proto.etcdserverpb.Member> list);
    }

    private void retryUntil(
            String what, Predicate<List<dev.pharos.wire.proto.etcdserverpb.Member>> isSo, Request request) {
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (System.nanoTime() < deadline) {
            try {
                PlainGrpcConnection connection = cluster.somewhere();
                var list = ProxiedCluster.list(connection);
                if (isSo.test(list)) {
                    return;
                }
                Object ignored = request.ask(connection, list);
            } catch (StatusRuntimeException rejected) {
                counts.add(rejected.getStatus());
                Pause.millis(100);
            }
        }
        throw new AssertionError("the cluster does not " + what + "; " + counts.counts());
    }

    private static Optional<dev.pharos.wire.proto.etcdserverpb.Member> find(
            List<dev.pharos.wire.proto.etcdserverpb.Member> list, ProxiedMember member) {
        return list.stream()
                .filter(one -> one.getPeerURLsList().contains(member.peerUrl()))
                .findFirst();
    }
}
