package dev.pharos.server;

import static dev.pharos.wire.internal.DetachedFutures.repeat;

import dev.pharos.kvstore.backup.AuthHistory;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.operations.AutoMaintenance;
import dev.pharos.kvstore.operations.AutoMaintenance.History;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.V2Operations;
import dev.pharos.kvstore.watch.WatchHub;
import dev.pharos.runtime.budget.HeapBudget;
import dev.pharos.server.api.console.WebConsole;
import dev.pharos.server.api.console.page.LeaseExpiries;
import dev.pharos.server.api.console.page.PageRenderer;
import dev.pharos.server.api.grpc.AuthInterceptor;
import dev.pharos.server.api.grpc.AvailabilityInterceptor;
import dev.pharos.server.api.grpc.BackupService;
import dev.pharos.server.api.v2.V2Api;
import dev.pharos.server.api.v2.V2PeerStatistics;
import dev.pharos.server.cluster.leader.AvailabilityMonitor;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.cluster.peer.PeerNetwork;
import dev.pharos.server.config.CompactionOptions;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.resources.MemberMemoryPlan;
import dev.pharos.server.diagnostics.ClusterMonitor;
import dev.pharos.server.diagnostics.ClusterUsage;
import dev.pharos.server.diagnostics.DataComparison;
import dev.pharos.server.diagnostics.Diagnostics;
import dev.pharos.server.diagnostics.MemberReporter;
import dev.pharos.server.diagnostics.RevisionTimeline;
import dev.pharos.server.diagnostics.ServiceJournalSync;
import dev.pharos.server.network.GrpcServerConfig;
import dev.pharos.server.network.tls.MemberTls;
import dev.pharos.server.observation.log.AuditLog;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.observation.metrics.ServerMetrics;
import dev.pharos.server.process.GrpcServiceSet;
import dev.pharos.server.process.GrpcServiceSet.ServiceContext;
import dev.pharos.server.process.telemetry.OverloadLog;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Tenant;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Assembles the APIs that a member offers to clients: gRPC, the v2 API and the console. */
record ClientApiFactory(
        MemberContext member,
        GrpcServiceSet services,
        ServiceContext context,
        ServerMetrics metrics,
        Optional<AuditLog> auditLog) {

    private ServerOptions options() {
        return context.componentOptions().options();
    }

    private MemberMemoryPlan memory() {
        return context.componentOptions().memory();
    }

    GrpcServerConfig createGrpc(
            AvailabilityInterceptor availability,
            WebConsole console,
            RevisionTimeline timeline,
            AuthHistory accounts,
            ServerLog log) {
        List<ServerServiceDefinition> definitions = new ArrayList<>(services.definitions());
        definitions.add(console.grpcService());
        definitions.add(new BackupService(
                        member,
                        services::backend,
                        context.pools().readers().of(Tenant.SERVER),
                        timeline::between,
                        accounts,
                        request -> {
                            metrics.disk().backupEncrypted.set(request.getEncrypted() ? 1 : 0);
                            metrics.disk()
                                    .restorableUntil
                                    .set(TimeUnit.MILLISECONDS.toSeconds(request.getRestorableMillis()));
                        },
                        services.historyUses()::onBackupRead)
                .bindService());
        metrics.grpc()
                .track(definitions.stream()
                        .map(ServerServiceDefinition::getServiceDescriptor)
                        .toList());
        metrics.grpc().onSlowCall(options().diagnostics().slowRequestThreshold(), OverloadLog.slowCalls(log));
        return new GrpcServerConfig(
                definitions,
                createInterceptors(definitions, availability),
                List.of(metrics.grpc()),
                memory().responses(context.pools().readers()),
                options().service().limits().maxTxnOps());
    }

    /** Starts to end the calls that require a leader whenever this member has no leader or is stalled. */
    AvailabilityInterceptor startAvailabilityChecks(WatchHub hub) {
        // The clients of a sole voter have nowhere to go, and its renewals must continue while it cannot apply.
        Supplier<CompletionStage<?>> read = () -> member.reads().isImmediate()
                ? member.reads().confirm()
                : member.node().readIndex();
        AvailabilityMonitor monitor =
                new AvailabilityMonitor(() -> member.status().leader(), read);
        AvailabilityInterceptor calls = new AvailabilityInterceptor(member, monitor::isStalled);
        monitor.start(context.pools().timer(), options().raft().election(), new AvailabilityMonitor.Listener() {
            @Override
            public void leaderLost() {
                endCalls(EtcdError.NO_LEADER);
            }

            @Override
            public void stalled() {
                endCalls(AvailabilityInterceptor.STALLED);
            }

            private void endCalls(EtcdError why) {
                calls.endCallsThatRequireLeader(why);
                hub.endStreamsThatRequireLeader(why);
            }
        });
        return calls;
    }

    private List<ServerInterceptor> createInterceptors(
            List<ServerServiceDefinition> definitions, AvailabilityInterceptor availability) {
        return List.of(
                availability,
                new AuthInterceptor(
                        definitions,
                        member,
                        context.authenticator(),
                        auditLog,
                        new AuthInterceptor.Limits(
                                options().service().limits().maxTxnOps(), context.callMemory(), memory()),
                        context.traffic()));
    }

    /** Also starts the expiry of v2 keys, which other members may have written even if this one serves no v2 API. */
    V2Api createV2(PeerNetwork network, V2PeerStatistics peerStatistics) {
        V2Api v2 = new V2Api(new V2Api.Context(
                V2Operations.start(
                        member,
                        services.gate(),
                        options().storage().quotaBytes().orElse(0),
                        network::lacksV2,
                        context.pools().timer()),
                services.cluster(),
                peerStatistics,
                context.authenticator(),
                auditLog,
                context.pools().readers(),
                options().service().limits().maxRequestBytes(),
                memory()));
        metrics.v2().watchers.setSource(v2::watchCount);
        return v2;
    }

    /** Starts monitoring and the maintenance of store and heap space. The member must have applied its log. */
    void startMaintenance(ClusterMonitor monitor) {
        CompactionOptions compaction = options().storage().compaction();
        Optional<History> history = compaction
                .minRetention()
                .map(minimum ->
                        new History(minimum, monitor.timeline()::revisionAgo, services.historyUses()::ofAllMembers));
        AutoMaintenance maintenance = new AutoMaintenance(member, services.quota(), history, System.nanoTime());
        memory().measure(member);
        long millis = HeapBudget.REBALANCE_INTERVAL.toMillis();
        ScheduledExecutorService timer = context.pools().timer();
        repeat(timer, memory().budget()::rebalance, millis, millis, TimeUnit.MILLISECONDS);
        Runnable everySecond = () -> {
            context.traffic().advance(System.nanoTime());
            context.quotas().recount();
            services.quota().tick();
            if (compaction.autoMaintenance()) {
                maintenance.check(System.nanoTime());
            }
            member.limits().save();
        };
        monitor.start(everySecond, () -> maintenance.shortenedBy(System.nanoTime()));
    }

    Diagnostics createDiagnostics(DataDir dataDir, MemberTls tls, StoreObservers observers) {
        PeerClient peers = context.peers();
        MemberReporter reporter =
                new MemberReporter(member, options(), services.quota(), tls, metrics, memory().budget());
        ClusterMonitor monitor =
                new ClusterMonitor(member, reporter, peers, context.reachability(), dataDir.timeline());
        ClusterUsage usage = new ClusterUsage(
                member,
                context.traffic(),
                observers.waiting().hub(),
                context.quotas(),
                peers,
                context.pools().readers().of(Tenant.SERVER));
        return new Diagnostics(
                monitor,
                usage,
                new DataComparison(member, monitor, peers),
                new ServiceJournalSync(observers.events().journal(), monitor, peers, member.memberId()));
    }

    WebConsole createConsole(Diagnostics diagnostics, StoreObservers observers) {
        return new WebConsole(new WebConsole.Context(
                options(),
                new PageRenderer.Sources(
                        member,
                        diagnostics.monitor(),
                        observers.events(),
                        new LeaseExpiries(member, services.leases()),
                        diagnostics.usage(),
                        diagnostics.data(),
                        metrics::text,
                        memory().budget()),
                context.authenticator(),
                auditLog,
                memory()));
    }
}
