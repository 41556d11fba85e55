package dev.pharos.server.chaos;

import dev.pharos.wire.proto.etcdserverpb.MoveLeaderRequest;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Faults that change the membership or the leader of a cluster. Membership changes need a majority when they begin and
 * when they end.
 */
final class MembershipFaults {
    private final ProxiedCluster cluster;
    private final MembershipClient membership;
    private final ClientErrorCounts counts;
    private final Consumer<String> story;

    MembershipFaults(ProxiedCluster cluster, ClientErrorCounts counts, Consumer<String> story) {
        this.cluster = cluster;
        this.membership = new MembershipClient(cluster, counts);
        this.counts = counts;
        this.story = story;
    }

    /** Removes a member, and later adds one with an empty disk at the same address. */
    Fault replace(SplittableRandom random) {
        return new Fault() {
            private ProxiedMember chosen;

            @Override
            public void begin() {
                chosen = cluster.any(random);
                story.accept("removed " + chosen);
                chosen.mayDie();
                membership.remove(chosen);
                chosen.removed();
                int unused = chosen.process().awaitEnd();
            }

            @Override
            public void end() {
                story.accept("added again " + chosen);
                membership.addVoter(chosen);
                cluster.join(chosen);
                chosen.awaitReady();
            }
        };
    }

    /** Adds a learner, and later promotes it and removes another member. */
    Fault renew(SplittableRandom random) {
        return new Fault() {
            private ProxiedMember learner;

            @Override
            public void begin() {
                learner = cluster.prepared();
                story.accept("a learner comes: " + learner);
                membership.addLearner(learner);
                cluster.join(learner);
                learner.awaitReady();
            }

            @Override
            public void end() {
                membership.promote(learner);
                List<ProxiedMember> others = cluster.members().stream()
                        .filter(member -> !member.equals(learner))
                        .toList();
                ProxiedMember leaving = others.get(random.nextInt(others.size()));
                story.accept("it votes, and there goes " + leaving);
                leaving.mayDie();
                membership.remove(leaving);
                int unused = leaving.process().awaitEnd();
                cluster.forget(leaving);
            }
        };
    }

    /** Requests a change of the leader, at the beginning and at the end. */
    Fault handOver() {
        return new Fault() {
            @Override
            public void begin() {
                move();
            }

            @Override
            public void end() {
                move();
            }
        };
    }

    private void move() {
        ProxiedMember leader = cluster.leaderOrAny();
        ProxiedMember successor = cluster.follower();
        Optional<Long> id = ProxiedCluster.status(successor)
                .map(status -> status.getHeader().getMemberId());
        if (id.isEmpty()) {
            return;
        }
        story.accept("leadership wished to go from " + leader + " to " + successor);
        try {
            var unused = leader.connection()
                    .maintenance()
                    .moveLeader(
                            MoveLeaderRequest.newBuilder().setTargetID(id.get()).build());
        } catch (StatusRuntimeException rejected) {
            counts.add(rejected.getStatus());
        }
    }
}
