package dev.pharos.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.cluster.ClusterIds;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.AppendAccepted;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RaftMessage.HeartbeatResponse;
import dev.pharos.raft.model.RaftMessage.VoteRequest;
import dev.pharos.raft.model.RaftMessage.VoteResponse;
import dev.pharos.raft.model.RaftMessage.VoteResponse.Verdict;
import dev.pharos.raft.model.VoteKind;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.etcd.EtcdProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A {@link PeerNetwork} as the second member of a real etcd, which needs it for every majority. */
@Tag("long")
@Tag("etcd")
final class RealEtcdPeerTest {
    @TempDir
    Path folder;

    @Test
    void a_real_etcd_is_elected_and_replicates_to_this_member() throws Exception {
        EtcdProcess.requireInstalled();
        String clientUrl = EtcdProcess.freeUrl();
        String etcdPeerUrl = EtcdProcess.freeUrl();
        String localPeerUrl = EtcdProcess.freeUrl();
        long etcdId = ClusterIds.forInitialMember(List.of(etcdPeerUrl), "etcd-cluster");
        long localId = ClusterIds.forInitialMember(List.of(localPeerUrl), "etcd-cluster");
        long cluster = ClusterIds.forCluster(List.of(etcdId, localId));
        try (TestMember member = TestMember.startAt(localPeerUrl, localId, cluster);
                EtcdMember etcd = EtcdMember.start(folder, clientUrl, etcdPeerUrl, localPeerUrl)) {
            member.network.setMembers(Map.of(etcdId, List.of(etcdPeerUrl)), Set.of());
            member.events.await("opened " + etcdId + " APPEND");
            member.events.await("opened " + etcdId + " MESSAGE");
            Follower follower = new Follower(member, localId, etcdId);
            Await.until("etcd is elected and commits", () -> {
                follower.answerReceivedMessages();
                return follower.heartbeats > 0 && follower.commit > follower.firstIndex && etcd.isHealthy();
            });
            assertThat(follower.votes).isPositive();
            assertThat(follower.entries).extracting(Entry::index).doesNotHaveDuplicates();
            member.events.await("probed " + etcdId + " true");
            assertThat(member.network.activeSince(etcdId)).isPresent();
            assertThat(member.events.count("receive failed")).isZero();
        }
    }

    /** The minimum of a follower that a leader needs. Owned by the test. */
    private static final class Follower {
        private final TestMember member;
        private final long localId;
        private final long etcdId;
        private final List<Entry> entries = new ArrayList<>();
        private long lastIndex = 2;
        private long commit;
        private long firstIndex = Long.MAX_VALUE;
        private int votes;
        private int heartbeats;

        Follower(TestMember member, long localId, long etcdId) {
            this.member = member;
            this.localId = localId;
            this.etcdId = etcdId;
        }

        void answerReceivedMessages() {
            while (!member.inbox.isEmpty()) {
                RaftMessage message = member.inbox.next();
                assertThat(message.from()).isEqualTo(etcdId);
                assertThat(message.to()).isEqualTo(localId);
                answer(message);
            }
        }

        private void answer(RaftMessage message) {
            Envelope back = new Envelope(localId, etcdId, message.term());
            if (message instanceof VoteRequest vote) {
                // The log of a new cluster with two members starts with one entry for each of them, of term 1.
                assertThat(votes > 0 || vote.last().equals(new EntryId(1, 2))).isTrue();
                votes++;
                VoteKind kind = vote.kind() == VoteKind.PRE_VOTE ? VoteKind.PRE_VOTE : VoteKind.ELECTION;
                member.network.send(new VoteResponse(back, kind, Verdict.GRANTED));
            } else if (message instanceof Append append) {
                take(append);
                member.network.send(new AppendAccepted(back, lastIndex));
            } else if (message instanceof Heartbeat heartbeat) {
                heartbeats++;
                member.network.send(new HeartbeatResponse(back, heartbeat.context()));
            }
        }

        private void take(Append append) {
            assertThat(append.previous().index()).isLessThanOrEqualTo(lastIndex);
            for (Entry entry : append.entries()) {
                if (entry.index() > lastIndex) {
                    assertThat(entry.index()).isEqualTo(lastIndex + 1);
                    lastIndex = entry.index();
                    firstIndex = Math.min(firstIndex, lastIndex);
                    entries.add(entry);
                }
            }
            commit = Math.max(commit, append.commit());
        }
    }
}
