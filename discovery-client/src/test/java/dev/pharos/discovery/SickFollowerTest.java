package dev.pharos.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.recipes.session.Session;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.network.LinkCondition;
import dev.pharos.testkit.network.ProxyNetwork;
import dev.pharos.testkit.network.Route;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.ServerProcesses;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Our clients, if they do nothing but wait on a follower, must continue elsewhere when that follower cannot apply. */
@Tag("long")
@Timeout(180)
final class SickFollowerTest {
    /** Longer than the test, so that neither a renewal nor a failback makes a client notice the fault. */
    private static final Duration NEVER = Duration.ofHours(1);

    private final ResourceStack resources = new ResourceStack();
    private final ProxyNetwork network = resources.push(new ProxyNetwork(new SplittableRandom(1)));
    private ServerProcesses cluster;
    private FaultInjectingProxy wayToLeader;
    private Client healthy;
    private int follower;

    enum Fault {
        HUNG_LOG,
        HUNG_STORE,
        PARTITION,
        /** The follower still hears its leader, but the other members do not hear the follower. */
        ONE_WAY_PARTITION
    }

    @BeforeEach
    void start(@TempDir Path folder) {
        cluster = resources.push(ServerProcesses.withFaults(folder, 3, network));
        int leader = cluster.awaitLeader();
        follower = (leader + 1) % 3;
        healthy = resources.push(Client.builder()
                .endpoints(List.of(cluster.endpoints()[leader]))
                .callTimeout(Await.TIMEOUT)
                .build());
        wayToLeader = resources.push(FaultInjectingProxy.forServer(cluster.endpoints()[leader]));
        wayToLeader.block();
    }

    @AfterEach
    void stop() {
        resources.close();
    }

    /** Each waiter has its own client, because the failover of one call would move the others, too. */
    private Client clientOfFollower() {
        Client client = resources.push(Client.builder()
                .endpoints(List.of(cluster.endpoints()[follower], wayToLeader.endpoint()))
                .failbackInterval(NEVER)
                .build());
        Await.until(() -> client.kv().withTimeout(Await.TIMEOUT).get("none").isEmpty()
                && client.rpc().channel().isMultiplexing());
        return client;
    }

    private Session session(Client client) {
        return resources.push(Session.open(client, NEVER));
    }

    private void awaitKeys(String prefix, int count) {
        Await.until(() -> healthy.kv().get(Get.prefix(prefix).countOnly()).count() == count);
    }

    private void inject(Fault fault) throws IOException {
        wayToLeader.heal();
        switch (fault) {
            case HUNG_LOG -> cluster.setFailpoint(follower, "walBeforeSync", "sleep(\"600s\")");
            case HUNG_STORE -> cluster.setFailpoint(follower, "beforeCommit", "sleep(\"600s\")");
            case PARTITION, ONE_WAY_PARTITION -> {
                for (String other : List.of("m0", "m1", "m2")) {
                    network.set(new Route("m" + follower, other), LinkCondition.HOLE);
                    if (fault == Fault.PARTITION) {
                        network.set(new Route(other, "m" + follower), LinkCondition.HOLE);
                    }
                }
            }
        }
        healthy.kv().put("other", "traffic");
    }

    @ParameterizedTest
    @EnumSource
    void waiters_move_to_another_member_and_keep_their_places(Fault fault) throws Exception {
        Session own = session(healthy);
        LockHandle holder = DistributedLock.of(own, "lock").acquire(Await.TIMEOUT);
        AutoCloseable leader =
                Election.of(own, "election").campaignAsync("first").get();
        CompletableFuture<?> lock =
                DistributedLock.of(session(clientOfFollower()), "lock").acquireAsync();
        CompletableFuture<?> election =
                Election.of(session(clientOfFollower()), "election").campaignAsync("second");
        CompletableFuture<Boolean> item = new CompletableFuture<>();
        resources.push(WorkQueue.of(session(clientOfFollower()), "queue").startWorkers(1, any -> item.complete(true)));
        ServiceView orders =
                resources.push(DiscoveryClient.of(clientOfFollower())).service("orders");
        orders.ready().get();
        EtcdClient etcd = new EtcdClient();
        List.of("lock/", "election/").forEach(queue -> awaitKeys(queue, 2));
        List<CompletableFuture<?>> later = List.of(
                DistributedLock.of(session(healthy), "lock").acquireAsync(),
                Election.of(session(healthy), "election").campaignAsync("third"));
        List.of("lock/", "election/").forEach(queue -> awaitKeys(queue, 3));

        inject(fault);
        holder.commitAndRelease(Txn.of(Put.of("data", "1")));
        leader.close();
        WorkQueue.of(own, "queue").add("item");
        resources
                .push(DiscoveryClient.of(healthy))
                .register(RegistrationRequest.of("orders").withHost("10.0.0.1").withPort("http", 80));

        assertThat(lock).succeedsWithin(Await.TIMEOUT);
        assertThat(election).succeedsWithin(Await.TIMEOUT);
        assertThat(item).succeedsWithin(Await.TIMEOUT);
        Await.until("the instance is seen", () -> orders.snapshot().available().size() == 1);
        etcd.assertOnlyWatchWithLeaderHasEnded();
        assertThat(later).noneMatch(CompletableFuture::isDone);
    }

    /** The streams of a client of etcd. */
    private final class EtcdClient {
        private final ManagedChannel channel = Grpc.newChannelBuilder(
                        cluster.endpoints()[follower], InsecureChannelCredentials.create())
                .build();
        private final CompletableFuture<Status.Code> watch = new CompletableFuture<>();
        private final CompletableFuture<Status.Code> watchWithLeader = new CompletableFuture<>();
        private final CompletableFuture<Status.Code> renewals = new CompletableFuture<>();
        private final ByteString key = ByteString.copyFromUtf8("etcd");

        EtcdClient() {
            resources.push(channel::shutdownNow);
            Metadata hasLeader = new Metadata();
            hasLeader.put(CallHeaders.HAS_LEADER, "true");
            WatchRequest create = WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key))
                    .build();
            WatchGrpc.newStub(channel).watch(endInto(watch)).onNext(create);
            WatchGrpc.newStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(hasLeader))
                    .watch(endInto(watchWithLeader))
                    .onNext(create);
            LeaseGrpc.newStub(channel).leaseKeepAlive(endInto(renewals));
            assertServesLocalReads();
        }

        void assertOnlyWatchWithLeaderHasEnded() {
            assertThat(watchWithLeader).succeedsWithin(Await.TIMEOUT).isEqualTo(Status.Code.UNAVAILABLE);
            assertServesLocalReads();
            assertThat(List.of(watch, renewals)).noneMatch(CompletableFuture::isDone);
        }

        private void assertServesLocalReads() {
            RangeRequest read =
                    RangeRequest.newBuilder().setKey(key).setSerializable(true).build();
            assertThat(KVGrpc.newBlockingStub(channel).range(read).hasHeader()).isTrue();
        }

        private <T> StreamObserver<T> endInto(CompletableFuture<Status.Code> end) {
            return new StreamObserver<>() {
                @Override
                public void onNext(T response) {}

                @Override
                public void onError(Throwable failure) {
                    end.complete(Status.fromThrowable(failure).getCode());
                }

                @Override
                public void onCompleted() {
                    end.complete(Status.Code.OK);
                }
            };
        }
    }
}
