package dev.pharos.server.process;

import static dev.pharos.wire.internal.DetachedFutures.repeat;

import dev.pharos.kvstore.activestore.ActiveStore;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendClosedException;
import dev.pharos.kvstore.backup.Backup;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.lease.LeaseRenewals;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.ChangeBatch.ChangeBatchListener;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.AuthOperations;
import dev.pharos.kvstore.operations.ClusterOperations;
import dev.pharos.kvstore.operations.ClusterOperations.ReconfigurationMode;
import dev.pharos.kvstore.operations.DowngradeOperations;
import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.kvstore.operations.LeaderClient;
import dev.pharos.kvstore.operations.LeaderForwarder;
import dev.pharos.kvstore.operations.LeaseOperations;
import dev.pharos.kvstore.operations.LockWaiters;
import dev.pharos.kvstore.operations.MaintenanceOperations;
import dev.pharos.kvstore.operations.MaintenanceOperations.LeaderTransfer;
import dev.pharos.kvstore.operations.MaintenanceOperations.StoreMaintenance;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.PeerReachability;
import dev.pharos.kvstore.operations.QueueClaims;
import dev.pharos.kvstore.operations.QuotaEnforcer;
import dev.pharos.kvstore.operations.ResponseMemoryBudget;
import dev.pharos.kvstore.operations.WriteGate;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.kvstore.watch.WatchHub;
import dev.pharos.kvstore.watch.WatchMessage.ResponseOrigin;
import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.server.api.discovery.ConsumerService;
import dev.pharos.server.api.discovery.PresenceService;
import dev.pharos.server.api.grpc.AuthService;
import dev.pharos.server.api.grpc.ClusterService;
import dev.pharos.server.api.grpc.CounterService;
import dev.pharos.server.api.grpc.KvService;
import dev.pharos.server.api.grpc.LeaseService;
import dev.pharos.server.api.grpc.MaintenanceService;
import dev.pharos.server.api.grpc.MembersService;
import dev.pharos.server.api.grpc.QueueService;
import dev.pharos.server.api.grpc.RangeCallHandler;
import dev.pharos.server.api.grpc.SnapshotStreamer;
import dev.pharos.server.api.grpc.WatchConfirmations;
import dev.pharos.server.api.grpc.WatchService;
import dev.pharos.server.api.grpc.WriteRecorder;
import dev.pharos.server.api.locks.ElectionService;
import dev.pharos.server.api.locks.LocalKvClient;
import dev.pharos.server.api.locks.LockService;
import dev.pharos.server.api.locks.TurnService;
import dev.pharos.server.cluster.peer.HistoryUseCollector;
import dev.pharos.server.cluster.peer.PeerApiRouter;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.cluster.peer.PeerClient.PeerRejectedException;
import dev.pharos.server.config.CompactionOptions;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.resources.ComponentOptions;
import dev.pharos.server.config.resources.WorkerPools;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.observation.log.AuditLog;
import dev.pharos.server.observation.usage.TrafficMeter;
import dev.pharos.server.security.Authenticator;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates and holds all gRPC services of a member, and the handlers for requests from peers. */
public final class GrpcServiceSet implements AutoCloseable {
    private final KvOperations kv;
    private final ClusterOperations cluster;
    private final SnapshotStreamer snapshots;
    private final RequestHandler peerApi;
    private final LeaseOperations leases;
    private final LeaseService leaseService;
    private final ConsumerService consumers;
    private final PresenceService presence;
    private final MembersService members;

    private final QuotaEnforcer quota;
    private final WriteGate gate;
    private final WatchHub hub;
    private final HistoryUseCollector historyUses;
    private final LockWaiters turns;
    private final ActiveStore store;
    private final List<ServerServiceDefinition> definitions;

    public GrpcServiceSet(
            MemberContext member,
            ActiveStore store,
            WaitingCalls waiting,
            ServiceContext context,
            Optional<AuditLog> auditLog) {
        ComponentOptions componentOptions = context.componentOptions();
        WorkerPools pools = context.pools();
        ServerOptions options = componentOptions.options();

        this.quota = createQuotaEnforcer(member, options, pools);
        this.gate = new WriteGate(
                member, context.quotas(), quota, new WriteRecorder(member, auditLog, context.traffic()), pools.timer());
        this.kv = createKv(member, gate, context);
        int maxRequestBytes = options.service().limits().maxRequestBytes();
        RangeCallHandler ranges = new RangeCallHandler(kv, pools.readers(), maxRequestBytes);
        LeaseRenewals renewals = new LeaseRenewals(member.applied().leases(), member.ownWrites());
        this.snapshots = new SnapshotStreamer(() -> Backup.of(store.backend()), member.listener()::snapshotSent);
        MaintenanceOperations maintenance = createMaintenance(member, store, context);
        LeaderForwarder leaderForwarder =
                new LeaderForwarder(member, new HttpLeaderClient(context.peers()), componentOptions.requestTimeout());
        this.leases = new LeaseOperations(kv, renewals, gate, leaderForwarder);
        this.leaseService = new LeaseService(leases, kv.responseMemory());
        this.hub = waiting.hub();
        this.historyUses = new HistoryUseCollector(member, hub, quota, context.peers());
        this.turns = waiting.turns();
        this.store = store;
        this.cluster = new ClusterOperations(
                member, gate, reconfigurationMode(options), context.reachability(), leaderForwarder, Clock.systemUTC());
        DowngradeOperations downgrades = new DowngradeOperations(member, gate);
        this.presence = startPresence(kv, context);
        this.members = MembersService.start(cluster, pools.timer());
        this.peerApi = createPeerApi(member, maintenance, downgrades);
        this.consumers = startConsumers(kv, leases, hub, context);
        Supplier<LocalKvClient> localClient = () -> new InProcessKvClient(
                kv,
                leases,
                hub,
                turns,
                ClientCredentials.currentPrincipal(),
                ChargedCall.currentAccount(),
                pools.readers());
        this.definitions = List.of(
                new KvService(kv, ranges).definition(),
                startWatches(member, hub, context).definition(),
                leaseService.bindService(),
                new ClusterService(cluster).bindService(),
                new MaintenanceService(maintenance, downgrades, snapshots).bindService(),
                new AuthService(new AuthOperations(member, gate), context.authenticator()).bindService(),
                new LockService(localClient).bindService(),
                new ElectionService(localClient).bindService(),
                new TurnService(localClient).bindService(),
                new CounterService(kv).bindService(),
                new QueueService(kv, waiting.claims()).bindService(),
                consumers.bindService(),
                presence.bindService(),
                members.bindService(),
                new HealthStatusManager().getHealthService().bindService(),
                ProtoReflectionServiceV1.newInstance().bindService());
    }

    private static QuotaEnforcer createQuotaEnforcer(MemberContext member, ServerOptions options, WorkerPools pools) {
        CompactionOptions compaction = options.storage().compaction();
        return new QuotaEnforcer(
                member,
                options.storage().quotaBytes().orElse(0),
                compaction.autoMaintenance(),
                compaction.minRetention(),
                pools.timer());
    }

    private MaintenanceOperations createMaintenance(MemberContext member, ActiveStore active, ServiceContext context) {
        return new MaintenanceOperations(
                member,
                gate,
                quota,
                new BackendMaintenance(active),
                new LeaderTransfer(member, context.componentOptions().requestTimeout()),
                context.pools().readers().of(Tenant.SERVER));
    }

    private PeerApiRouter createPeerApi(
            MemberContext member, MaintenanceOperations maintenance, DowngradeOperations downgrades) {
        long clusterId = member.applied().headerFactory().clusterId();
        return new PeerApiRouter(
                clusterId, cluster, leases, maintenance, downgrades, hub, historyUses, presence::isAttended);
    }

    private static KvOperations createKv(MemberContext member, WriteGate gate, ServiceContext context) {
        KvOperations.KvLimits limits = new KvOperations.KvLimits(
                maxTxnOperations(context),
                new ResponseMemoryBudget(
                        context.callMemory(),
                        context.componentOptions().memory().smallResponses()));
        return new KvOperations(member, gate, limits, context.pools().readers());
    }

    private static int maxTxnOperations(ServiceContext context) {
        return context.componentOptions().options().service().limits().maxTxnOps();
    }

    private static ConsumerService startConsumers(
            KvOperations kv, LeaseOperations leases, WatchHub hub, ServiceContext context) {
        ConsumerService service = new ConsumerService(
                kv, leases, hub, context.peers(), context.callMemory(), context.quotas(), maxTxnOperations(context));
        repeat(context.pools().timer(), service::tick, 1, 1, TimeUnit.SECONDS);
        return service;
    }

    private static PresenceService startPresence(KvOperations kv, ServiceContext context) {
        PresenceService service = new PresenceService(
                kv, context.peers(), context.quotas(), context.pools().readers(), maxTxnOperations(context));
        repeat(
                context.pools().timer(),
                service::tick,
                PresenceService.TICK_MILLIS,
                PresenceService.TICK_MILLIS,
                TimeUnit.MILLISECONDS);
        return service;
    }

    private static WatchService startWatches(MemberContext member, WatchHub hub, ServiceContext context) {
        return new WatchService(
                hub,
                () -> responseOrigin(member),
                WatchConfirmations.start(member.reads(), context.pools().timer()),
                context.quotas());
    }

    private static ResponseOrigin responseOrigin(MemberContext member) {
        return new ResponseOrigin(
                member.applied().headerFactory().clusterId(),
                member.memberId(),
                member.status().term());
    }

    private static ReconfigurationMode reconfigurationMode(ServerOptions options) {
        return options.bootstrap().strictReconfigCheck() ? ReconfigurationMode.STRICT : ReconfigurationMode.RELAXED;
    }

    /** Handles the requests of other members, except Raft's. */
    public RequestHandler peerApi() {
        return peerApi;
    }

    public Backend backend() {
        return store.backend();
    }

    public WriteGate gate() {
        return gate;
    }

    public LeaseOperations leases() {
        return leases;
    }

    public HistoryUseCollector historyUses() {
        return historyUses;
    }

    public QuotaEnforcer quota() {
        return quota;
    }

    public ClusterOperations cluster() {
        return cluster;
    }

    public List<ServerServiceDefinition> definitions() {
        return definitions;
    }

    /** Ends the streams that would not end by themselves. New streams end at once, or do no harm. */
    public void endStreams() {
        presence.stop();
        members.stop();
        hub.endAll(EtcdError.STOPPED);
        turns.stop();
        leaseService.stop();
        consumers.stop();
    }

    @Override
    public void close() {
        snapshots.close();
    }

    /** The calls that wait for a change of the store: watches, contenders for locks, and consumers of queues. */
    public record WaitingCalls(WatchHub hub, LockWaiters turns, QueueClaims claims) implements ChangeBatchListener {
        public WaitingCalls(WatchHub hub, Executor background) {
            this(hub, new LockWaiters(background), new QueueClaims());
        }

        @Override
        public void published(ChangeBatch batch) {
            turns.published(batch);
            claims.published(batch);
            hub.published(batch);
        }

        @Override
        public void restored(long revision) {
            turns.restored(revision);
            hub.restored(revision);
        }
    }

    /**
     * What the gRPC services of a member need besides its store: threads, memory, options, and access to the other
     * members.
     */
    public record ServiceContext(
            WorkerPools pools,
            ComponentOptions componentOptions,
            PeerReachability reachability,
            PeerClient peers,
            Authenticator authenticator,
            FairBudget callMemory,
            TenantQuotas quotas,
            TrafficMeter traffic) {}

    /** Hashes and defragments the current backend, which changes when a snapshot is installed. Thread-safe. */
    private static final class BackendMaintenance implements StoreMaintenance {
        private final ActiveStore store;
        private final AtomicReference<@Nullable CompletableFuture<Void>> defragmentation = new AtomicReference<>();

        BackendMaintenance(ActiveStore store) {
            this.store = store;
        }

        @Override
        public int hash() {
            return Backup.hash(store.backend());
        }

        @Override
        public CompletionStage<Void> defragment() {
            CompletableFuture<Void> own = new CompletableFuture<>();
            CompletableFuture<Void> running = defragmentation.compareAndExchange(null, own);
            if (running != null) {
                return running;
            }
            Thread thread = new Thread(() -> compactBackend(own), "rewrite-files");
            thread.setDaemon(true);
            thread.start();
            return own;
        }

        /** Reads and writes continue during the defragmentation; closing the backend ends it. */
        private void compactBackend(CompletableFuture<Void> done) {
            try {
                Failpoint.DEFRAG_BEFORE_COPY.hit();
                store.backend().compactFully();
            } catch (BackendClosedException stopping) {
                // The server is closing. The next start uses the files as they are.
            } catch (RuntimeException failure) {
                store.failed(failure);
            } finally {
                defragmentation.set(null);
                done.complete(null);
            }
        }
    }

    /** Sends requests to the leader over HTTP and maps its rejections to etcd's errors. Thread-safe. */
    private record HttpLeaderClient(PeerClient client) implements LeaderClient {
        private static final int NOT_FOUND = 404;
        private static final int PRECONDITION_FAILED = 412;

        /** A lease that doesn't exist has a TTL of 0, which is not an error. */
        @Override
        public CompletionStage<LeaseKeepAliveResponse> renew(ClusterMember leader, long lease) {
            return ifNotFound(
                    client.renew(leader, lease),
                    () -> LeaseKeepAliveResponse.newBuilder().setID(lease).build());
        }

        /** An etcd leader does not support this request. */
        @Override
        public CompletionStage<List<Long>> renewAll(ClusterMember leader, List<Long> leases) {
            return ifNotFound(
                    client.renewAll(leader, leases),
                    () -> Collections.nCopies(leases.size(), LeaseOperations.RENEW_SEPARATELY));
        }

        @Override
        public CompletionStage<LeaseTimeToLiveResponse> timeToLive(
                ClusterMember leader, LeaseTimeToLiveRequest request) {
            return ifNotFound(
                    client.timeToLive(leader, request),
                    () -> LeaseTimeToLiveResponse.newBuilder()
                            .setID(request.getID())
                            .setTTL(-1)
                            .build());
        }

        @Override
        public CompletionStage<List<ClusterMember>> promote(ClusterMember leader, long learner, String token) {
            return handleRejection(
                    client.promote(leader, learner, token),
                    rejection -> CompletableFuture.failedFuture(toPromotionError(rejection)));
        }

        private static RuntimeException toPromotionError(PeerRejectedException rejection) {
            if (rejection.status() == NOT_FOUND) {
                return new RequestRejectedException(EtcdError.MEMBER_NOT_FOUND);
            }
            if (rejection.status() == PRECONDITION_FAILED) {
                boolean isReadiness = rejection.text().contains("in sync with leader");
                return new RequestRejectedException(
                        isReadiness ? EtcdError.LEARNER_NOT_READY : EtcdError.MEMBER_NOT_LEARNER);
            }
            return rejection;
        }

        private static <T> CompletionStage<T> ifNotFound(CompletionStage<T> request, Supplier<T> instead) {
            return handleRejection(
                    request,
                    rejection -> rejection.status() == NOT_FOUND
                            ? CompletableFuture.completedFuture(instead.get())
                            : CompletableFuture.failedFuture(rejection));
        }

        private static <T> CompletionStage<T> handleRejection(
                CompletionStage<T> request, Function<PeerRejectedException, CompletionStage<T>> onRejection) {
            return request.exceptionallyCompose(failure -> {
                Throwable cause = CompletionCause.of(failure);
                return cause instanceof PeerRejectedException rejection
                        ? onRejection.apply(rejection)
                        : CompletableFuture.failedFuture(cause);
            });
        }
    }
}
