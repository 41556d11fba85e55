package dev.pharos.client.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.ClientTestBase;
import dev.pharos.client.Requests;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import dev.pharos.wire.proto.v3electionpb.CampaignRequest;
import dev.pharos.wire.proto.v3electionpb.ElectionGrpc;
import dev.pharos.wire.proto.v3electionpb.LeaderKey;
import dev.pharos.wire.proto.v3electionpb.LeaderRequest;
import dev.pharos.wire.proto.v3electionpb.LeaderResponse;
import dev.pharos.wire.proto.v3electionpb.ProclaimRequest;
import dev.pharos.wire.proto.v3electionpb.ResignRequest;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import dev.pharos.wire.proto.v3lockpb.LockResponse;
import dev.pharos.wire.proto.v3lockpb.UnlockRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@EveryServer
@Timeout(120)
final class LocksAndElectionsTest extends ClientTestBase {
    private static final Duration TTL = Duration.ofSeconds(60);

    LocksAndElectionsTest(TestServer server) {
        super(server);
    }

    private CompletableFuture<LockResponse> lock() {
        LockRequest request = LockRequest.newBuilder()
                .setName(Requests.bytes("door"))
                .setLease(client.leases().grant(TTL))
                .build();
        return client.rpc().locks().lock(request, Requests.TIMEOUT);
    }

    @Test
    void a_waiting_caller_gets_the_lock_when_it_is_released() {
        LockResponse first = lock().join();
        CompletableFuture<LockResponse> second = lock();
        assertThat(second).isNotDone();
        UnlockRequest release =
                UnlockRequest.newBuilder().setKey(first.getKey()).build();
        client.rpc().locks().unlock(release, Requests.TIMEOUT).join();
        assertThat(second.join().getKey()).isNotEqualTo(first.getKey());
    }

    @Test
    void an_observer_gets_the_values_that_the_leader_proclaims() throws InterruptedException {
        ElectionRpc elections = client.rpc().elections();
        LeaderRequest name =
                LeaderRequest.newBuilder().setName(Requests.bytes("captain")).build();
        CampaignRequest candidacy = CampaignRequest.newBuilder()
                .setName(name.getName())
                .setLease(client.leases().grant(TTL))
                .setValue(Requests.bytes("me"))
                .build();
        LeaderKey leadership =
                elections.campaign(candidacy, Requests.TIMEOUT).join().getLeader();
        try (ResponseStream<LeaderResponse> leaders = elections.observe(name)) {
            assertThat(valueOf(leaders)).isEqualTo("me");
            ProclaimRequest news = ProclaimRequest.newBuilder()
                    .setLeader(leadership)
                    .setValue(Requests.bytes("still me"))
                    .build();
            client.rpc()
                    .channel()
                    .call(RpcRequest.of(ElectionGrpc.getProclaimMethod(), news, Requests.TIMEOUT))
                    .join();
            assertThat(valueOf(leaders)).isEqualTo("still me");
        }
        LeaderResponse leader = client.rpc()
                .channel()
                .call(RpcRequest.of(ElectionGrpc.getLeaderMethod(), name, Requests.TIMEOUT))
                .join();
        assertThat(leader.getKv().getKey()).isEqualTo(leadership.getKey());
        ResignRequest end = ResignRequest.newBuilder().setLeader(leadership).build();
        elections.resign(end, Requests.TIMEOUT).join();
    }

    private static String valueOf(ResponseStream<LeaderResponse> leaders) throws InterruptedException {
        return leaders.next(Requests.TIMEOUT).orElseThrow().getKv().getValue().toStringUtf8();
    }
}
