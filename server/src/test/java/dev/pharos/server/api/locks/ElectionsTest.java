package dev.pharos.server.api.locks;

import static dev.pharos.server.api.locks.ControlledKvClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.v3electionpb.CampaignRequest;
import dev.pharos.wire.proto.v3electionpb.CampaignResponse;
import dev.pharos.wire.proto.v3electionpb.LeaderKey;
import dev.pharos.wire.proto.v3electionpb.LeaderRequest;
import dev.pharos.wire.proto.v3electionpb.LeaderResponse;
import dev.pharos.wire.proto.v3electionpb.ProclaimRequest;
import dev.pharos.wire.proto.v3electionpb.ProclaimResponse;
import dev.pharos.wire.proto.v3electionpb.ResignRequest;
import dev.pharos.wire.proto.v3electionpb.ResignResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ElectionsTest {
    private final ControlledKvClient store = new ControlledKvClient();
    private final InMemoryKeyValues pairs = store.pairs();

    @BeforeEach
    void leases() {
        pairs.addLease(1);
        pairs.addLease(2);
        pairs.addLease(0xabc);
    }

    @Test
    void a_single_candidate_is_elected() {
        CampaignResponse elected = elected(0xabc, "a");
        assertThat(elected.getLeader())
                .isEqualTo(LeaderKey.newBuilder()
                        .setName(bytes("chair"))
                        .setKey(bytes("chair/abc"))
                        .setRev(pairs.revision())
                        .setLease(0xabc)
                        .build());
        assertThat(elected.getHeader()).isEqualTo(pairs.header());
        assertThat(value("chair/abc")).isEqualTo("a");
    }

    @Test
    void without_a_lease_one_with_60_seconds_is_granted() {
        CampaignResponse elected = elected(0, "a");
        assertThat(pairs.ttls()).containsEntry(elected.getLeader().getLease(), 60L);
        assertThat(elected.getLeader().getKey()).isEqualTo(bytes("chair/6001"));
    }

    @Test
    void campaigning_again_with_the_same_lease_updates_the_value() {
        LeaderKey leader = elected(1, "a").getLeader();
        assertThat(elected(1, "b").getLeader()).isEqualTo(leader);
        assertThat(value("chair/1")).isEqualTo("b");
        long before = pairs.revision();
        elected(1, "b");
        assertThat(pairs.revision()).isEqualTo(before);
    }

    @Test
    void a_later_candidate_leads_after_the_earlier_ones_resigned() {
        LeaderKey leader = elected(1, "a").getLeader();
        CancellableResult<CampaignResponse> second = campaign(2, "b");
        store.runAll();
        long entered = pairs.revision();
        assertThat(second.outcome().toCompletableFuture()).isNotDone();
        done(ElectionService.resign(
                store, ResignRequest.newBuilder().setLeader(leader).build()));
        CampaignResponse elected = done(second.outcome());
        assertThat(elected.getLeader().getRev()).isEqualTo(entered);
        assertThat(elected.getHeader().getRevision()).isEqualTo(entered);
    }

    @Test
    void a_candidate_whose_lease_has_expired_is_never_elected() {
        elected(1, "a");
        CancellableResult<CampaignResponse> second = campaign(2, "b");
        store.runAll();
        pairs.expire(2);
        pairs.expire(1);
        rejected(EtcdError.LOCK_SESSION_EXPIRED, second.outcome());
    }

    @Test
    void a_canceled_campaign_leaves_no_key() {
        elected(1, "a");
        CancellableResult<CampaignResponse> second = campaign(2, "b");
        store.runAll();
        second.cancel();
        store.runAll();
        assertThat(second.outcome().toCompletableFuture()).isCompletedExceptionally();
        assertThat(pairs.keys()).containsExactly("chair/1");
        assertThat(store.openWatches()).isZero();
    }

    @Test
    void a_leader_proclaims_a_new_value() {
        LeaderKey leader = elected(1, "a").getLeader();
        ProclaimResponse proclaimed = done(proclaim(leader, "b"));
        assertThat(proclaimed.getHeader()).isEqualTo(pairs.header());
        assertThat(value("chair/1")).isEqualTo("b");
        assertThat(pairs.get("chair/1").orElseThrow().getLease()).isEqualTo(1);
    }

    @Test
    void a_former_leader_can_not_proclaim() {
        LeaderKey leader = elected(1, "a").getLeader();
        pairs.delete("chair/1");
        rejected(EtcdError.ELECTION_NOT_LEADER, proclaim(leader, "b"));
        elected(1, "c");
        rejected(EtcdError.ELECTION_NOT_LEADER, proclaim(leader, "b"));
        assertThat(value("chair/1")).isEqualTo("c");
    }

    @Test
    void a_former_leader_resigns_without_effect() {
        LeaderKey leader = elected(1, "a").getLeader();
        pairs.delete("chair/1");
        elected(1, "c");
        ResignResponse resigned = done(ElectionService.resign(
                store, ResignRequest.newBuilder().setLeader(leader).build()));
        assertThat(resigned.getHeader()).isEqualTo(pairs.header());
        assertThat(value("chair/1")).isEqualTo("c");
    }

    @Test
    void proclaim_and_resign_require_a_leader_field() {
        rejected(EtcdError.LEADER_FIELD_MISSING, ElectionService.proclaim(store, ProclaimRequest.getDefaultInstance()));
        rejected(EtcdError.LEADER_FIELD_MISSING, ElectionService.resign(store, ResignRequest.getDefaultInstance()));
    }

    @Test
    void a_leader_field_without_a_key_is_rejected() {
        rejected(
                EtcdError.EMPTY_KEY, proclaim(LeaderKey.newBuilder().setLease(1).build(), "b"));
    }

    @Test
    void the_leader_is_the_oldest_key() {
        LeaderRequest request =
                LeaderRequest.newBuilder().setName(bytes("chair")).build();
        rejected(EtcdError.ELECTION_NO_LEADER, ElectionService.leader(store, request));
        elected(2, "b");
        campaign(1, "a");
        store.runAll();
        LeaderResponse leader = done(ElectionService.leader(store, request));
        assertThat(leader.getKv()).isEqualTo(pairs.get("chair/2").orElseThrow());
        assertThat(leader.getHeader()).isEqualTo(pairs.header());
    }

    private CancellableResult<CampaignResponse> campaign(long lease, String value) {
        return ElectionService.campaign(
                store,
                CampaignRequest.newBuilder()
                        .setName(bytes("chair"))
                        .setLease(lease)
                        .setValue(bytes(value))
                        .build());
    }

    private CampaignResponse elected(long lease, String value) {
        return done(campaign(lease, value).outcome());
    }

    private CompletionStage<ProclaimResponse> proclaim(LeaderKey leader, String value) {
        return ElectionService.proclaim(
                store,
                ProclaimRequest.newBuilder()
                        .setLeader(leader)
                        .setValue(bytes(value))
                        .build());
    }

    private String value(String key) {
        return pairs.get(key).orElseThrow().getValue().toStringUtf8();
    }

    private <T> T done(CompletionStage<T> stage) {
        store.runAll();
        CompletableFuture<T> future = stage.toCompletableFuture();
        assertThat(future).isCompleted();
        return future.join();
    }

    private void rejected(EtcdError error, CompletionStage<?> stage) {
        store.runAll();
        assertThat(stage.handle((response, reason) -> CoordinationErrorMapper.toGrpcException(reason))
                        .toCompletableFuture())
                .isCompletedWithValueMatching(
                        failure -> error.message().equals(failure.getStatus().getDescription()));
    }
}
