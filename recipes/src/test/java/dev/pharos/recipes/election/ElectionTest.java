package dev.pharos.recipes.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.Subscription;
import dev.pharos.client.rpc.ElectionRpc;
import dev.pharos.client.rpc.ResponseStream;
import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import dev.pharos.wire.proto.v3electionpb.CampaignRequest;
import dev.pharos.wire.proto.v3electionpb.CampaignResponse;
import dev.pharos.wire.proto.v3electionpb.LeaderRequest;
import dev.pharos.wire.proto.v3electionpb.LeaderResponse;
import dev.pharos.wire.proto.v3electionpb.ResignRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@EveryServer
@Timeout(120)
final class ElectionTest extends SharedServerTestBase {
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration SHORT_TTL = Duration.ofSeconds(6);
    private static final Duration LONG = Duration.ofMinutes(2);

    private final Session session;
    private final String name = "election" + NAMES.incrementAndGet();
    private final Election election;

    ElectionTest(TestServer server) {
        super(server, "election", "plan");
        session = resources.push(Session.openRecovering(client, TTL));
        session.leaseAsync().join();
        election = Election.of(session, name);
    }

    private Leadership campaign(String value) throws InterruptedException {
        return election.campaign(value, LONG).orElseThrow();
    }

    private void awaitCandidates(int count) {
        Await.until(() -> election.candidates().size() == count);
    }

    private List<String> values() {
        return election.candidates().stream().map(Candidate::value).toList();
    }

    @Test
    void an_election_ignores_those_whose_names_start_with_its_own() throws InterruptedException {
        assertThat(Election.of(session, name + "/shard").campaign("nested", LONG))
                .isPresent();
        BlockingQueue<Optional<Candidate>> observed = new LinkedBlockingQueue<>();
        resources.push(election.observe(observed::add));
        assertThat(observed.take()).isEmpty();
        assertThat(election.leader()).isEmpty();

        LeaderLatch latch = resources.push(LeaderLatch.of(election, "outer"));
        latch.start();
        latch.await();
        assertThat(latch.getParticipants()).extracting(Candidate::value).containsExactly(latch.getId());
        assertThat(observed.take()).isEqualTo(latch.getLeader());
    }

    @Test
    void the_first_candidate_leads_until_it_resigns() throws InterruptedException {
        assertThat(election.leader()).isEmpty();
        Leadership first = campaign("a");
        CompletableFuture<Leadership> second = election.campaignAsync("b");
        awaitCandidates(2);
        assertThat(election.leader().map(Candidate::value)).contains("a");
        assertThat(election.campaign("c", Duration.ofMillis(50))).isEmpty();
        assertThat(second).isNotDone();
        first.resign();
        assertThat(first.isHeld()).isFalse();
        assertThat(second.join().term()).isGreaterThan(first.term());
        assertThat(election.leader().orElseThrow().term())
                .isEqualTo(second.join().term());
    }

    @Test
    void the_guard_holds_only_for_the_leader() throws InterruptedException {
        Leadership leadership = campaign("a");
        Txn plan = Txn.when(leadership.guard()).then(Put.of("plan", "a"));
        assertThat(client.kv().commit(plan).succeeded()).isTrue();
        leadership.close();
        assertThat(client.kv().commit(plan).succeeded()).isFalse();
    }

    @Test
    void observers_get_every_leader_and_its_values() throws InterruptedException {
        BlockingQueue<Optional<String>> observed = new LinkedBlockingQueue<>();
        Subscription observation = election.observe(leader -> observed.add(leader.map(Candidate::value)));
        assertThat(observed.take()).isEmpty();
        Leadership first = campaign("a");
        first.proclaim("a2");
        CompletableFuture<Leadership> second = election.campaignAsync("b");
        awaitCandidates(2);
        first.resign();
        second.join().resign();
        assertThat(List.of(observed.take(), observed.take(), observed.take(), observed.take()))
                .containsExactly(Optional.of("a"), Optional.of("a2"), Optional.of("b"), Optional.empty());
        assertThatThrownBy(() -> first.proclaim("a3")).isInstanceOf(LeadershipLostException.class);
        observation.close();
    }

    @Test
    void a_candidate_with_a_recovering_session_campaigns_again_with_a_new_lease() throws InterruptedException {
        try (Session other = Session.openRecovering(client, SHORT_TTL)) {
            Leadership first = Election.of(other, name).campaign("a", LONG).orElseThrow();
            CompletableFuture<Leadership> second = Election.of(other, name).campaignAsync("b");
            awaitCandidates(2);
            client.leases().revoke(first.position().lease().id());
            first.lost().join();
            assertThat(first.isHeld()).isFalse();
            assertThat(second.join().term()).isGreaterThan(first.term());
        }
    }

    @Test
    void a_leader_notices_that_its_key_was_deleted() throws InterruptedException {
        Leadership leadership = campaign("a");
        client.kv().delete(leadership.position().key());
        leadership.lost().join();
        assertThat(leadership.isHeld()).isFalse();
    }

    @Test
    void a_safety_margin_shortens_the_leadership() throws InterruptedException {
        Duration margin = TTL.dividedBy(2);
        try (Leadership leadership =
                election.withSafetyMargin(margin).campaign("a", LONG).orElseThrow()) {
            Duration lease = session.lease().remaining();
            assertThat(leadership.remaining()).isPositive().isLessThanOrEqualTo(lease.minus(margin));
        }
    }

    @Test
    void a_cancelled_campaign_removes_the_candidate() throws InterruptedException {
        Leadership leadership = campaign("a");
        CompletableFuture<Leadership> second = election.campaignAsync("b");
        awaitCandidates(2);
        second.cancel(false);
        awaitCandidates(1);
        leadership.close();
        awaitCandidates(0);
    }

    @Test
    void a_leadership_can_be_transferred_to_a_chosen_candidate() throws InterruptedException {
        Leadership first = campaign("a");
        CompletableFuture<Leadership> second = election.campaignAsync("b");
        awaitCandidates(2);
        CompletableFuture<Leadership> third = election.campaignAsync("c");
        awaitCandidates(3);
        assertThat(first.transferTo(election.candidates().get(2))).isTrue();
        assertThat(third.join().term()).isGreaterThan(first.term());
        assertThat(first.isHeld()).isFalse();
        awaitCandidates(2);
        assertThat(values()).containsExactly("c", "b");
        assertThat(first.transferTo(election.candidates().get(1))).isFalse();
        third.join().close();
        second.join();
    }

    @Test
    void candidates_of_the_election_service_compete_with_ours() throws InterruptedException {
        ElectionRpc theirs = client.rpc().elections();
        ByteString bytes = ByteString.copyFromUtf8(name);
        CampaignResponse won = theirs.campaign(
                        CampaignRequest.newBuilder()
                                .setName(bytes)
                                .setLease(client.leases().grant(TTL))
                                .setValue(ByteString.copyFromUtf8("theirs"))
                                .build(),
                        LONG)
                .join();
        assertThat(election.leader().map(Candidate::value)).contains("theirs");
        CompletableFuture<Leadership> ours = election.campaignAsync("ours");
        awaitCandidates(2);
        ResponseStream<LeaderResponse> observed =
                theirs.observe(LeaderRequest.newBuilder().setName(bytes).build());
        assertThat(observed.next(LONG).orElseThrow().getKv().getValue().toStringUtf8())
                .isEqualTo("theirs");
        theirs.resign(ResignRequest.newBuilder().setLeader(won.getLeader()).build(), LONG)
                .join();
        ours.join();
        assertThat(observed.next(LONG).orElseThrow().getKv().getValue().toStringUtf8())
                .isEqualTo("ours");
        observed.close();
    }

    @Test
    void campaigning_fails_with_an_ended_session() {
        Session closed = Session.openRecovering(client, TTL);
        closed.close();
        assertThatThrownBy(() -> Election.of(closed, name).campaign("a", LONG))
                .isInstanceOf(SessionLostException.class);
        assertThatThrownBy(() -> Election.of(session, "")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> election.withSafetyMargin(TTL)).isInstanceOf(IllegalArgumentException.class);
        assertThat(client.kv().get(Get.prefix(name).countOnly()).count()).isZero();
    }
}
