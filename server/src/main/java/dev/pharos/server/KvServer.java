package dev.pharos.server;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.repeat;

import com.google.gson.Gson;
import dev.pharos.kvstore.activestore.ActiveStore;
import dev.pharos.kvstore.activestore.ActiveStore.StoreCallbacks;
import dev.pharos.kvstore.activestore.ActiveStore.StoreLocation;
import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.apply.KvStateMachine;
import dev.pharos.kvstore.apply.KvStateMachine.Listeners;
import dev.pharos.kvstore.apply.ResponseHeaderFactory;
import dev.pharos.kvstore.backup.AuthHistory;
import dev.pharos.kvstore.backup.Backup;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.ReceivedSnapshotFiles;
import dev.pharos.kvstore.lease.LeaseReaper;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.offline.EtcdTakeover;
import dev.pharos.kvstore.operations.ClusterLimits;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.PeerReachability;
import dev.pharos.kvstore.proposal.LinearizableReads;
import dev.pharos.kvstore.proposal.Proposer;
import dev.pharos.kvstore.proposal.Proposer.ProposerCallbacks;
import dev.pharos.kvstore.proposal.Proposer.RequestIdGenerator;
import dev.pharos.kvstore.watch.WatchHub;
import dev.pharos.kvstore.watch.WatchHub.WatchHubContext;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.node.RaftNode;
import dev.pharos.raft.storage.LogIdentity;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.runtime.budget.HeapBudget;
import dev.pharos.server.api.console.WebConsole;
import dev.pharos.server.api.gateway.JsonResponseEncoder;
import dev.pharos.server.api.http.HttpRouter.Monitoring;
import dev.pharos.server.api.v2.V2Api;
import dev.pharos.server.api.v2.V2PeerStatistics;
import dev.pharos.server.cluster.bootstrap.AutoJoin;
import dev.pharos.server.cluster.bootstrap.Bootstrap;
import dev.pharos.server.cluster.bootstrap.Bootstrap.BootstrapSources;
import dev.pharos.server.cluster.bootstrap.Bootstrap.MemberRemovedException;
import dev.pharos.server.cluster.bootstrap.LeaseWait;
import dev.pharos.server.cluster.bootstrap.LostEntriesException;
import dev.pharos.server.cluster.bootstrap.OneTimeBootstrap;
import dev.pharos.server.cluster.bootstrap.RaftNodeFactory;
import dev.pharos.server.cluster.bootstrap.RestoreCheck;
import dev.pharos.server.cluster.leader.AutoCompactionTask;
import dev.pharos.server.cluster.leader.ClusterVersionMonitor;
import dev.pharos.server.cluster.leader.CorruptionCheckScheduler;
import dev.pharos.server.cluster.leader.HeartbeatDelayDetector;
import dev.pharos.server.cluster.leader.InitialCorruptCheck;
import dev.pharos.server.cluster.leader.LeadershipListener;
import dev.pharos.server.cluster.leader.MemberPublisher;
import dev.pharos.server.cluster.leader.PeerHashCollector;
import dev.pharos.server.cluster.leader.PeerVersionCollector;
import dev.pharos.server.cluster.leader.ShutdownLeaderTransfer;
import dev.pharos.server.cluster.leader.SingleVoterElection;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.cluster.peer.PeerNetwork;
import dev.pharos.server.cluster.peer.PeerRequestRouter;
import dev.pharos.server.cluster.peer.connection.LocalMember;
import dev.pharos.server.cluster.peer.connection.PeerConnectionOptions;
import dev.pharos.server.cluster.peer.connection.PeerDialer;
import dev.pharos.server.config.FeatureGates.FeatureGate;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerOptions.StorageOptions;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.config.resources.ComponentOptions;
import dev.pharos.server.config.resources.ConnectionLimits;
import dev.pharos.server.config.resources.ResourceCloser;
import dev.pharos.server.config.resources.WorkerPools;
import dev.pharos.server.diagnostics.ClusterMonitor;
import dev.pharos.server.diagnostics.Diagnostics;
import dev.pharos.server.diagnostics.ServiceJournal;
import dev.pharos.server.network.EventLoops;
import dev.pharos.server.network.GrpcServerConfig;
import dev.pharos.server.network.ListenerGroup;
import dev.pharos.server.network.MultiplexService;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.network.http.ResponseSender;
import dev.pharos.server.network.limits.ReceiveLimits;
import dev.pharos.server.network.tls.MemberTls;
import dev.pharos.server.observation.log.AuditLog;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.observation.metrics.ServerMetrics;
import dev.pharos.server.observation.usage.TrafficMeter;
import dev.pharos.server.process.ClientEndpoints;
import dev.pharos.server.process.ClientEndpoints.HttpServices;
import dev.pharos.server.process.FailpointDisk;
import dev.pharos.server.process.GrpcServiceSet;
import dev.pharos.server.process.GrpcServiceSet.ServiceContext;
import dev.pharos.server.process.GrpcServiceSet.WaitingCalls;
import dev.pharos.server.process.InProcessGrpcServer;
import dev.pharos.server.process.LocalSnapshotScheduler;
import dev.pharos.server.process.MemberHealthAdapter;
import dev.pharos.server.process.PeerEndpoints;
import dev.pharos.server.process.PeerMembershipSync;
import dev.pharos.server.process.SnapshotTransferAdapter;
import dev.pharos.server.process.telemetry.ApplyMetricsRecorder;
import dev.pharos.server.process.telemetry.HealthMetricsRecorder;
import dev.pharos.server.process.telemetry.MetricsBindings;
import dev.pharos.server.process.telemetry.OperationMetricsRecorder;
import dev.pharos.server.process.telemetry.OverloadLog;
import dev.pharos.server.process.telemetry.PeerEventReporter;
import dev.pharos.server.process.telemetry.SnapshotInstallLog;
import dev.pharos.server.security.Authenticator;
import dev.pharos.wire.internal.LogPosition;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One running member of a cluster: its storage, Raft node, gRPC services and HTTP endpoints. It serves from when {@link
 * #start} returns until {@link #close}. This is the only place where the components are put together.
 *
 * <p>The constructor lists the steps of a start in order. It locks the data directory, opens the log and the store,
 * starts the Raft node, and opens the peer ports, which joining the cluster needs. Clients are admitted only when the
 * member has joined, and leases expire only from then on. Each step registers what it opens with a {@link
 * ResourceCloser}, so a failed start and {@link #close} take the same path and undo the steps in reverse order.
 *
 * <p>One exception to that order lets calls in progress finish: the client ports stop accepting first, but their
 * connections and event loops close only after the Raft node, which completes the pending proposals when it stops.
 *
 * <p>One thread starts the member, and any thread may close it. The components run on their own threads, and report a
 * failure that they can't recover from to {@code onFailure}.
 */
public final class KvServer implements AutoCloseable {
    private static final Duration DATA_DIR_LOCK_TIMEOUT = Duration.ofSeconds(10);
    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

    private final ServerOptions options;
    private final ComponentOptions componentOptions;
    private final ServerLog log;
    private final Consumer<Throwable> onFailure;
    private final ResourceCloser resources;
    private final ServerMetrics metrics;
    private final ReceiveLimits peerLimits;
    private final ConnectionLimits connectionLimits;
    private final MemberTls tls;
    private final Optional<AuditLog> auditLog;
    private final WorkerPools pools;
    private final ReceivedSnapshotFiles receivedSnapshots;
    private final ActiveStore store;
    private final ClusterLimits limits;
    private final StoreObservers observers;
    private final EventLoops eventLoops;

    /** Separate from the client event loops, so that Raft messages do not wait behind client requests. */
    private final EventLoops peerLoops;

    private final V2PeerStatistics peerStatistics = new V2PeerStatistics();
    private final MemberContext member;
    private final Authenticator authenticator;
    private final Diagnostics diagnostics;
    private final ClientEndpoints clientEndpoints;
    private final AuthHistory accounts = new AuthHistory();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicBoolean removalReported = new AtomicBoolean();

    /** Set after the log has been replayed: the logins in it may have expired long ago. */
    private volatile BiConsumer<InternalRaftRequest, AppliedResult> logins = (request, result) -> {};

    /**
     * Starts a member and returns when it serves clients.
     *
     * @param onFailure called when the member can't continue; the process should then exit
     * @throws RuntimeException if the member can't start; the message says why, and nothing is left running
     */
    public static KvServer start(ServerOptions options, ServerLog log, Consumer<Throwable> onFailure)
            throws InterruptedException {
        ResourceCloser resources = new ResourceCloser();
        try {
            return new KvServer(options, log, onFailure, resources);
        } catch (RuntimeException | InterruptedException | Error failure) {
            resources.close();
            throw failure;
        }
    }

    private KvServer(ServerOptions options, ServerLog log, Consumer<Throwable> onFailure, ResourceCloser resources)
            throws InterruptedException {
        this.options = options;
        this.componentOptions = ComponentOptions.of(options);
        this.log = log;
        this.onFailure = onFailure;
        this.resources = resources;
        this.metrics = new ServerMetrics(options.service().http().metrics());
        this.peerLimits = componentOptions.memory().peerMessages(OverloadLog.rejectedConnections(log, "members"));
        this.connectionLimits = new ConnectionLimits(componentOptions, metrics.connections(), log);

        DataDir dataDir = dataDirOf(options);
        this.tls = resources.register(new MemberTls(options, metrics.security(), log));
        PeerClient peerClient = resources.register(new PeerClient(componentOptions.peerTimeout(), tls.peers()));
        LeaseWait leaseWait = new LeaseWait(dataDir);
        RestoreCheck restoreCheck = new RestoreCheck(options, dataDir, peerClient, log);
        lockDataDir(dataDir, restoreCheck);
        this.auditLog = MetricsBindings.openAuditLog(options, metrics, log).map(resources::register);
        this.pools = resources.register(WorkerPools.start());
        RaftStorage raftStorage = resources.register(new RaftStorage(dataDir, options.storage(), pools.segments()));

        BootstrapSources sources = BootstrapSources.of(peerClient, log);
        Bootstrap initial = Bootstrap.of(raftStorage.storage(), options, sources);
        this.receivedSnapshots = new ReceivedSnapshotFiles(dataDir);
        this.store = resources.register(openStore(dataDir, initial.identity()));
        this.limits = loadLimits(dataDir, initial.identity());
        Bootstrap bootstrap = initial.resumed(store.replicatedState().cluster().state(), options, sources);
        // Long reads keep the backend open, so they end before it closes.
        resources.register(pools.readerThreads()::shutdownNow);
        this.observers = StoreObservers.of(store, startWaitingCalls(), metrics, options, openServiceJournal(dataDir));
        // Registered before the Raft node, so that it closes after it: calls in progress still get responses.
        ResourceCloser clientResources = resources.register(new ResourceCloser());

        this.peerLoops = clientResources.register(EventLoops.start(Math.max(1, PROCESSORS / 4), "peers"));
        this.eventLoops = clientResources.register(EventLoops.start(Math.max(2, PROCESSORS), "clients"));
        this.clientEndpoints = new ClientEndpoints(componentOptions, eventLoops, connectionLimits, tls.clients(), log);
        PeerNetwork network = resources.register(startPeerNetwork(bootstrap.identity()));
        PeerMembershipSync membership =
                new PeerMembershipSync(bootstrap, network, metrics.network(), this::onMemberRemoved);
        PeerHashCollector peerHashes = createHashCollector(peerClient);
        checkBeforeStart(bootstrap, peerHashes);
        membership.follow(store.replicatedState().cluster().state());
        LeadershipListener leadership = createLeadershipListener();
        this.member = startRaftNode(bootstrap, raftStorage, network, membership, leadership);

        this.authenticator = resources.register(createAuthenticator());
        ClientApiFactory apis = createServices(membership, peerClient);
        this.diagnostics = resources.register(apis.createDiagnostics(dataDir, tls, observers));
        WebConsole console = resources.register(apis.createConsole(diagnostics, observers));
        MemberHealthAdapter health = createHealth();
        OneTimeBootstrap founding = new OneTimeBootstrap(options, sources);
        founding.awaitReplay(member);
        openPeerEndpoints(diagnostics.withReports(apis.services().peerApi()), health, network);
        joinCluster(restoreCheck, founding, network, peerClient, membership);
        observeAuthentication();
        startBackgroundTasks(apis, membership, peerHashes);
        awaitOldLeases(leaseWait);
        openClientEndpoints(apis, network, console, health, clientResources);
        startLeaseExpiry(leadership);
        startPromotion(sources);
    }

    private PeerHashCollector createHashCollector(PeerClient peerClient) {
        return new PeerHashCollector(store::replicatedState, peerClient, componentOptions.requestTimeout(), log);
    }

    private static DataDir dataDirOf(ServerOptions options) {
        return DataDir.at(options.member().dataDir(), options.member().walDir());
    }

    private ClusterLimits loadLimits(DataDir dataDir, LogIdentity identity) {
        return new ClusterLimits(
                identity.memberId(),
                componentOptions.limits(),
                () -> store.replicatedState().cluster().state(),
                dataDir.peerLimits());
    }

    private Authenticator createAuthenticator() {
        return new Authenticator(member, options.security(), componentOptions.memory(), log);
    }

    /** Runs last: after a restart of all members, their startup time must not count against the leases. */
    private void startLeaseExpiry(LeadershipListener leadership) {
        leadership.servingStarted();
        detach(LeaseReaper.start(
                store.replicatedState().leases(), member.ownWrites(), pools.leases(), System::nanoTime));
    }

    private void observeAuthentication() {
        logins = (request, result) -> {
            authenticator.onApplied(request, result);
            accounts.onApplied(member.auth(), store.store().stagedRevision());
            if (request.hasAuthEnable() && !result.isRejected()) {
                tls.warnOfOpenPeerPort();
            }
        };
        if (member.auth().isEnabled()) {
            tls.warnOfOpenPeerPort();
        }
    }

    private void startPromotion(BootstrapSources sources) {
        resources.register(AutoJoin.startPromotion(
                options,
                sources,
                member.memberId(),
                () -> member.applied().cluster().state())::run);
    }

    private void lockDataDir(DataDir dataDir, RestoreCheck restoreCheck) throws InterruptedException {
        StartupLog.write(log, options, dataDir, componentOptions.memory().heapBytes());
        restoreCheck.checkPeers();
        EtcdTakeover.runIfNeeded(dataDir, componentOptions.backend(), componentOptions.membershipRules());
        resources.register(dataDir.lock(DATA_DIR_LOCK_TIMEOUT, componentOptions.backend()));
    }

    private ActiveStore openStore(DataDir dataDir, LogIdentity identity) {
        LeaseStore leases = new LeaseStore(componentOptions.leases(), System::nanoTime, Runnable::run);
        ResponseHeaderFactory headerFactory = new ResponseHeaderFactory(identity.clusterId(), identity.memberId());
        StoreLocation location = new StoreLocation(dataDir, componentOptions.backend(), componentOptions.store());
        return ActiveStore.open(
                location, leases, headerFactory, new StoreCallbacks(onFailure, new SnapshotInstallLog(log)));
    }

    private ServiceJournal openServiceJournal(DataDir dataDir) {
        long limit = componentOptions.memory().serviceEventBytes();
        ServiceJournal journal = ServiceJournal.open(dataDir.serviceEvents(), limit);
        componentOptions.memory().budget().measure("service-events", limit, journal::heapBytes);
        return journal;
    }

    private WaitingCalls startWaitingCalls() {
        // The event loops start later, so a method reference would not do.
        WatchHubContext context =
                WatchHubContext.of(MetricsBindings.watchListener(metrics), onFailure, () -> eventLoops.awaitTasks());
        WatchHub hub = resources.register(WatchHub.start(store.history(), componentOptions.watches(), context));
        metrics.watches().pendingEvents.setSource(hub::pendingEvents);
        return new WaitingCalls(hub, pools.timer());
    }

    private PeerNetwork startPeerNetwork(LogIdentity identity) {
        LocalMember self = new LocalMember(
                identity.memberId(),
                identity.clusterId(),
                options.member().urls().advertisePeer().stream()
                        .map(ServerUrl::toString)
                        .toList(),
                EtcdVersions.SERVER,
                EtcdVersions.LOWEST_CLUSTER,
                limits.own().encode());
        PeerConnectionOptions connectionOptions = new PeerConnectionOptions(
                options.raft().peerReadTimeout(),
                options.raft().peerWriteTimeout(),
                componentOptions.peerTimeout(),
                peerLimits);
        PeerEventReporter listener =
                new PeerEventReporter(self.id(), metrics.network(), log, this::onMemberRemoved, limits);
        return PeerNetwork.start(
                self,
                connectionOptions,
                new PeerDialer(peerLoops, connectionOptions.dialTimeout(), tls.peers()),
                SnapshotTransferAdapter.ports(store, receivedSnapshots, peerLimits.maxSnapshotHeaderBytes()),
                listener);
    }

    /** Thread-safe. Reports the removal a second later, so that the response to the removal request is still sent. */
    private void onMemberRemoved() {
        if (removalReported.compareAndSet(false, true)) {
            Future<?> unused =
                    pools.timer().schedule(() -> onFailure.accept(new MemberRemovedException()), 1, TimeUnit.SECONDS);
        }
    }

    /** Also compares a restarted member's data with that of its peers. A new member has no data yet. */
    private void checkBeforeStart(Bootstrap bootstrap, PeerHashCollector peerHashes) throws InterruptedException {
        bootstrap.requireStartable(store.replicatedState().cluster().state());
        if (bootstrap.isRestart() && options.gates().isEnabled(FeatureGate.INITIAL_CORRUPT_CHECK)) {
            new InitialCorruptCheck(peerHashes, log).findInconsistency().ifPresent(reason -> {
                log.error("checkInitialHashKV failed").with("error", reason).write();
                throw new ServerStartException(reason);
            });
        }
    }

    private MemberHealthAdapter createHealth() {
        return new MemberHealthAdapter(member, options.raft().election().multipliedBy(2));
    }

    private LeadershipListener createLeadershipListener() {
        return new LeadershipListener(
                store.replicatedState().leases(),
                options.raft().election(),
                metrics,
                log,
                onFailure,
                heartbeat -> onFailure.accept(new LostEntriesException(heartbeat, options)));
    }

    /** Starts applying committed entries. */
    private MemberContext startRaftNode(
            Bootstrap bootstrap,
            RaftStorage raftStorage,
            PeerNetwork network,
            PeerMembershipSync membership,
            LeadershipListener leadership) {
        peerStatistics.setLeaderSince(leadership::leaderSince);

        RaftNode<AppliedResult> node = resources.register(RaftNodeFactory.builder(
                        bootstrap,
                        raftStorage.storage(),
                        createStateMachine(leadership, membership),
                        HeartbeatDelayDetector.reporting(
                                peerStatistics.measuring(network),
                                options.raft().heartbeat(),
                                metrics,
                                log),
                        componentOptions)
                .observer(leadership)
                .appendListener(observers)
                .start());
        raftStorage.transferToNode();
        // The node has installed all snapshots that it had accepted, and peers can't have sent another one yet.
        receivedSnapshots.removeAll();
        long memberId = bootstrap.identity().memberId();
        SingleVoterElection.start(node, memberId, pools.timer());
        return new MemberContext(
                node,
                createProposer(node, memberId),
                new LinearizableReads(node, memberId, MetricsBindings.readCallbacks(metrics), this::loopExecutorOf),
                store::replicatedState,
                new OperationMetricsRecorder(metrics),
                limits);
    }

    /** A request of another member continues on its own loop, where it doesn't wait behind those of clients. */
    private Executor loopExecutorOf(Tenant tenant) {
        return (peerLoops.isCurrent() ? peerLoops : eventLoops).executorOf(tenant);
    }

    private KvStateMachine createStateMachine(LeadershipListener leadership, PeerMembershipSync membership) {
        ApplyMetricsRecorder applyMetrics =
                new ApplyMetricsRecorder(metrics, log, options.diagnostics().slowApplyThreshold());
        return new KvStateMachine(
                store.state(),
                MetricsBindings.instrument(store, metrics),
                new Listeners(
                        observers,
                        leadership,
                        observers
                                .after(applyMetrics, store)
                                .andThen((request, result) -> logins.accept(request, result)),
                        membership::follow),
                componentOptions.membershipRules());
    }

    private Proposer createProposer(RaftNode<AppliedResult> node, long memberId) {
        RequestIdGenerator ids = new RequestIdGenerator(memberId, System.currentTimeMillis());
        ProposerCallbacks callbacks = new ProposerCallbacks(
                eventLoops::runAfterIteration,
                metrics.raft().proposalsFailed::increment,
                MetricsBindings.proposalMeter(metrics));
        return new Proposer(node, ids, componentOptions.proposals(), pools.timer(), callbacks);
    }

    private ClientApiFactory createServices(PeerMembershipSync membership, PeerClient peerClient) {
        ServiceContext context = new ServiceContext(
                pools,
                componentOptions,
                membership,
                peerClient,
                authenticator,
                componentOptions.memory().calls(OverloadLog.shareRejections(log, metrics.security().shareRejections)),
                observers.quotas(),
                new TrafficMeter(System.nanoTime(), metrics.security().rejections::increment));
        GrpcServiceSet services =
                resources.register(new GrpcServiceSet(member, store, observers.waiting(), context, auditLog));
        return new ClientApiFactory(member, services, context, metrics, auditLog);
    }

    private void openPeerEndpoints(RequestHandler peerApi, MemberHealthAdapter health, PeerNetwork network) {
        PeerRequestRouter router = new PeerRequestRouter(
                member.applied().headerFactory().clusterId(),
                () -> member.applied().cluster().state(),
                health,
                peerApi,
                network.requestHandler());
        var admission = new PeerEndpoints.Admission(tls.peers(), connectionLimits.peers(), peerLimits.budget());
        resources.register(PeerEndpoints.open(componentOptions, peerLoops, router, admission, log));
    }

    /**
     * Lets the member take part in Raft once that is safe. Blocks until its name and client URLs are published, and a
     * new cluster has its version and its first users.
     */
    private void joinCluster(
            RestoreCheck restoreCheck,
            OneTimeBootstrap founding,
            PeerNetwork network,
            PeerClient peerClient,
            PeerReachability peers)
            throws InterruptedException {
        restoreCheck.awaitRestoredPeer();
        founding.awaitOtherFounders(member);
        network.attach(peerStatistics.measuring(member.node()));
        PeerVersionCollector peerVersions = new PeerVersionCollector(member, peerClient);
        publish(new MemberPublisher(member, peerVersions, options, log), peers);
        new ClusterVersionMonitor(member, peerVersions, log, metrics.serverInfo()::clusterVersion)
                .start(pools.timer(), options.diagnostics().downgradeCheckInterval());
        founding.complete(member);
    }

    private ExchangeListener serveLogPosition(HttpServerExchange exchange) {
        EntryId last = member.status().last();
        LogPosition position = new LogPosition(
                member.header().getClusterId(),
                member.memberId(),
                last.term(),
                last.index(),
                (int) member.cluster().sorted().stream()
                        .filter(each -> !each.isLearner())
                        .count(),
                member.isLearner(),
                options.member().name());
        return exchange.respondAndIgnoreBody(CompleteHttpResponse.json(200, new Gson().toJson(position)));
    }

    /** After the first failed attempt, the client port reports what this member is waiting for. */
    private void publish(MemberPublisher publisher, PeerReachability peers) throws InterruptedException {
        if (publisher.tryPublish()) {
            return;
        }
        ListenerGroup startup =
                clientEndpoints.openStartupListener(() -> publisher.describeWait(peers), this::serveLogPosition);
        try {
            boolean isPublished = false;
            while (!isPublished) {
                isPublished = publisher.tryPublish();
            }
        } finally {
            startup.shutdown();
            startup.shutdownNow();
        }
    }

    private void awaitOldLeases(LeaseWait wait) throws InterruptedException {
        if (!wait.isPending()) {
            return;
        }
        ListenerGroup startup = clientEndpoints.openLiveStartupListener(
                options.member().name() + " was restored, and waits until the locks of the old cluster have expired",
                this::serveLogPosition);
        try {
            wait.await(log);
        } finally {
            startup.shutdown();
            startup.shutdownNow();
        }
    }

    /** Starts the maintenance of the store, and registers the leadership transfer at shutdown. */
    private void startBackgroundTasks(
            ClientApiFactory apis, PeerMembershipSync membership, PeerHashCollector peerHashes) {
        options.storage()
                .localSnapshots()
                .ifPresent(snapshots -> resources.register(
                        LocalSnapshotScheduler.start(snapshots, () -> Backup.of(store.backend()), log)));
        resources.register(new ShutdownLeaderTransfer(member, membership, componentOptions, log)::run);
        resources.register(CorruptionCheckScheduler.start(options, member, peerHashes, log));
        ClusterMonitor monitor = diagnostics.monitor();
        apis.startMaintenance(monitor);
        diagnostics.events().start();
        AutoCompactionTask.start(
                options.storage().compaction().retention(),
                monitor.timeline()::revisionAgo,
                member,
                monitor.executor(),
                log);
        long millis = HeapBudget.REBALANCE_INTERVAL.toMillis();
        repeat(pools.timer(), connectionLimits::protectDirectMemory, millis, millis, TimeUnit.MILLISECONDS);
    }

    private void openClientEndpoints(
            ClientApiFactory apis,
            PeerNetwork network,
            WebConsole console,
            MemberHealthAdapter health,
            ResourceCloser clientResources) {
        MetricsBindings.bind(metrics, member, componentOptions);
        observers.registry().start(member, apis.context().traffic());
        GrpcServiceSet services = apis.services();
        V2Api v2 = resources.register(apis.createV2(network, peerStatistics));
        GrpcServerConfig grpc = apis.createGrpc(
                apis.startAvailabilityChecks(observers.waiting().hub()),
                console,
                diagnostics.monitor().timeline(),
                accounts,
                log);
        InProcessGrpcServer inProcessServer = clientResources.register(new InProcessGrpcServer(grpc));
        Monitoring monitoring = new Monitoring(
                health,
                new HealthMetricsRecorder(metrics.health()),
                metrics::write,
                pools.readers(),
                new ResponseSender(componentOptions.memory().unreadMetrics()));
        JsonResponseEncoder json = new JsonResponseEncoder(
                authenticator::tenantOfGatewayCall,
                grpc.responseLimits(),
                apis.context().callMemory());
        HttpServices http =
                new HttpServices(monitoring, json, authenticator::namesUser, v2, console, this::serveLogPosition);
        MultiplexService multiplexer =
                new MultiplexService(grpc, componentOptions.memory().multiplexedCalls());
        clientEndpoints.open(multiplexer.allServices(), inProcessServer, http);
        clientResources.register(clientEndpoints::close);
        componentOptions.memory().budget().parts().forEach(metrics.serverInfo()::memoryPart);
        metrics.serverInfo().memoryPart(componentOptions.memory().directMemory());
        resources.register(() -> clientEndpoints.drain(() -> {
            multiplexer.stop();
            services.endStreams();
            v2.endWatches();
            console.endStreams();
        }));
    }

    /** The port of the first client URL. */
    public int clientPort() {
        return clientEndpoints.clientPort();
    }

    public long memberId() {
        return member.memberId();
    }

    MemberContext member() {
        return member;
    }

    /** The ID of the current leader as this member knows it; 0 if there is none. */
    public long leader() {
        return member.status().leader();
    }

    /** Stops serving, lets calls in progress finish, and makes all data durable. Later calls do nothing. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            log.info("closing etcd server")
                    .with("name", options.member().name())
                    .write();
            resources.close();
            log.info("closed etcd server").with("name", options.member().name()).write();
        }
    }

    /**
     * The WAL and the snapshots of a member that starts. Closes them after a failed start, unless the Raft node owns
     * them already. Not thread-safe.
     */
    private static final class RaftStorage implements AutoCloseable {
        private final MemberStorage storage;
        private boolean ownedByNode;

        /** @param segments prepares the next segment of the WAL */
        RaftStorage(DataDir dataDir, StorageOptions options, Executor segments) {
            this.storage = MemberStorage.on(
                    FailpointDisk.log(dataDir.log(), options.durability()),
                    FailpointDisk.snapshots(dataDir.snapshots()),
                    FailpointDisk.walOptions(options.maxLogFiles()),
                    segments);
        }

        MemberStorage storage() {
            return storage;
        }

        void transferToNode() {
            ownedByNode = true;
        }

        @Override
        public void close() {
            if (!ownedByNode) {
                storage.close();
            }
        }
    }
}
