package dev.pharos.server.process.telemetry;

import dev.pharos.kvstore.alarm.AlarmStore;
import dev.pharos.kvstore.apply.AppliedStateReader.LoadedState;
import dev.pharos.kvstore.apply.CommandKind;
import dev.pharos.kvstore.apply.SnapshotInstaller;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.Content;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.MvccStore.CompactionListener;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.proposal.LinearizableReads;
import dev.pharos.kvstore.proposal.Proposer;
import dev.pharos.kvstore.v2store.V2Event.Action;
import dev.pharos.kvstore.v2store.V2Listing.Scope;
import dev.pharos.kvstore.v2store.V2Statistics;
import dev.pharos.kvstore.watch.WatchHub.WatchMetricsListener;
import dev.pharos.raft.model.RoleName;
import dev.pharos.server.config.FeatureGates.FeatureGate;
import dev.pharos.server.config.SecurityOptions;
import dev.pharos.server.config.SecuritySetupException;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.resources.ComponentOptions;
import dev.pharos.server.observation.log.AuditLog;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.observation.metrics.MvccMetrics;
import dev.pharos.server.observation.metrics.RaftMetrics;
import dev.pharos.server.observation.metrics.RequestMetrics.Times;
import dev.pharos.server.observation.metrics.ServerInfoMetrics;
import dev.pharos.server.observation.metrics.ServerInfoMetrics.Alarm;
import dev.pharos.server.observation.metrics.ServerMetrics;
import dev.pharos.server.observation.metrics.V2Metrics;
import dev.pharos.wire.value.KeyRange;
import java.io.IOException;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Connects the metrics with the components that they measure. Gauges read their values when the metrics are scraped.
 */
public final class MetricsBindings {
    private MetricsBindings() {}

    public static void bind(ServerMetrics metrics, MemberContext member, ComponentOptions options) {
        bindRaft(metrics.raft(), member);
        bindStore(metrics, member::store);
        bindServerInfo(metrics.serverInfo(), member, options.options());
        LeaseStore leases = member.applied().leases();
        metrics.leases().count.setSource(leases::size);
        metrics.leases().withoutKeys.setSource(leases::countWithoutKeys);
        metrics.serverInfo().keyMemory.setSource(() -> member.store().indexBytes() + leases.heapBytes());
        metrics.serverInfo().keyMemoryLimit.set(options.memory().keyBytes());
        bindV2(metrics.v2(), () -> member.applied().v2().statistics());
    }

    private static void bindV2(V2Metrics metrics, Supplier<V2Statistics> statistics) {
        Map.of("get", Scope.CHILDREN, "getRecursive", Scope.DESCENDANTS).forEach((label, scope) -> {
            metrics.reads.with(label).setSource(() -> statistics.get().reads().successes(scope));
            metrics.readsFailed
                    .with(label)
                    .setSource(() -> statistics.get().reads().failures(scope));
        });
        for (Action action : EnumSet.complementOf(EnumSet.of(Action.EXPIRE))) {
            metrics.writes
                    .with(action.label())
                    .setSource(() -> statistics.get().writes().successes(action));
            metrics.writesFailed
                    .with(action.label())
                    .setSource(() -> statistics.get().writes().failures(action));
        }
        metrics.expires.setSource(() -> statistics.get().writes().successes(Action.EXPIRE));
        metrics.watchRequests.setSource(() -> statistics.get().watchRequests());
    }

    public static WatchMetricsListener watchListener(ServerMetrics metrics) {
        return new WatchMetricsListener() {
            @Override
            public void eventsSent(long count) {
                metrics.watches().events.add(count);
            }

            @Override
            public void gauges(Gauges now) {
                metrics.watches().streams.set(now.streams());
                metrics.watches().watchers.set(now.watchers());
                metrics.watches().slowWatchers.set(now.slowWatchers());
            }
        };
    }

    public static LinearizableReads.ReadCallbacks readCallbacks(ServerMetrics metrics) {
        return new LinearizableReads.ReadCallbacks(
                metrics.raft().readIndexesFailed::increment, metrics.raft().slowReadIndexes::increment);
    }

    /** Opens the audit log if it is configured, with a metric for its lost records. */
    public static Optional<AuditLog> openAuditLog(ServerOptions options, ServerMetrics metrics, ServerLog log) {
        return options.security().audit().map(audit -> openAuditLog(audit, metrics, log));
    }

    private static AuditLog openAuditLog(SecurityOptions.AuditOptions audit, ServerMetrics metrics, ServerLog log) {
        try {
            return new AuditLog(
                    audit.file(),
                    audit.rotation(),
                    metrics.security().lostAuditRecords.with(audit.file().toString())::add,
                    log);
        } catch (IOException failure) {
            throw new SecuritySetupException(
                    "--audit-log",
                    "cannot open the file; check that its directory exists and is writable: " + failure,
                    failure);
        }
    }

    /** Records the duration of proposals by kind. */
    public static Proposer.ProposalListener proposalMeter(ServerMetrics metrics) {
        Map<CommandKind, Times> times = new EnumMap<>(CommandKind.class);
        for (CommandKind kind : CommandKind.values()) {
            times.put(kind, metrics.requests().requestTimes(kind.label()));
        }
        return new Proposer.ProposalListener() {
            @Override
            public void applied(CommandKind kind, long nanos) {
                Objects.requireNonNull(times.get(kind)).success().observeNanosAsSeconds(nanos);
            }

            @Override
            public void failed(CommandKind kind, long nanos) {
                Objects.requireNonNull(times.get(kind)).failure().observeNanosAsSeconds(nanos);
            }
        };
    }

    /** Wraps an installer so that the metrics show when a snapshot is being installed, and its alarms afterwards. */
    public static SnapshotInstaller instrument(SnapshotInstaller installer, ServerMetrics metrics) {
        return (snapshot, current) -> {
            metrics.raft().snapshotApplyInProgress.set(1);
            try {
                LoadedState installed = installer.install(snapshot, current);
                measureCompactions(installed.state().store(), metrics);
                metrics.serverInfo().setAlarms(alarms(installed.state().alarms()));
                return installed;
            } finally {
                metrics.raft().snapshotApplyInProgress.set(0);
            }
        };
    }

    private static void bindRaft(RaftMetrics metrics, MemberContext member) {
        metrics.hasLeader.setSource(() -> member.status().leader() != 0 ? 1 : 0);
        metrics.isLeader.setSource(() -> member.status().role() == RoleName.LEADER ? 1 : 0);
        metrics.isLearner.setSource(() -> member.status().membership().isLearner(member.memberId()) ? 1 : 0);
        metrics.proposalsCommitted.setSource(() -> member.status().committed());
        metrics.proposalsApplied.setSource(() -> member.status().applied());
        metrics.proposalsPending.setSource(() -> member.proposer().pending());
    }

    private static void bindStore(ServerMetrics metrics, Supplier<MvccStore> store) {
        RangeQuery all = RangeQuery.of(KeyRange.all()).withContent(Content.COUNT_ONLY);
        metrics.mvcc().keys.setSource(() -> store.get().view().range(all).count());
        metrics.mvcc().currentRevision.setSource(() -> store.get().revision());
        metrics.mvcc().compactRevision.setSource(() -> store.get().compactRevision());
        metrics.mvcc().dbTotalSize.setSource(() -> store.get().fileBytes());
        metrics.mvcc().dbTotalSizeInUse.setSource(() -> store.get().usedBytes());
        measureCompactions(store.get(), metrics);
    }

    private static void measureCompactions(MvccStore store, ServerMetrics metrics) {
        store.setCompactionListener(new CompactionMetricsRecorder(metrics.mvcc()));
    }

    private static Set<Alarm> alarms(AlarmStore alarms) {
        return alarms.active().stream()
                .map(alarm -> new Alarm(alarm.member(), alarm.kind().name()))
                .collect(Collectors.toUnmodifiableSet());
    }

    private static void bindServerInfo(ServerInfoMetrics metrics, MemberContext member, ServerOptions options) {
        metrics.version(EtcdVersions.SERVER);
        metrics.memberId(member.memberId());
        metrics.authRevision.setSource(() -> member.auth().revision());
        alarms(member.applied().alarms()).forEach(metrics::alarmRaised);
        metrics.quotaBackendBytes.set(options.storage().quotaBytes().orElse(0));
        for (FeatureGate gate : FeatureGate.values()) {
            metrics.feature(gate.label(), gate.stage().name())
                    .set(options.gates().isEnabled(gate) ? 1 : 0);
        }
    }

    /** Records metrics of compactions. */
    private record CompactionMetricsRecorder(MvccMetrics metrics) implements CompactionListener {
        @Override
        public void batch(long nanos, long removedRevisions) {
            metrics.compactionPause.observeNanosAsMillis(nanos);
            metrics.compactedRevisions.add(removedRevisions);
        }

        @Override
        public void index(long nanos) {
            metrics.indexCompactionPause.observeNanosAsMillis(nanos);
        }

        @Override
        public void finished(long nanos) {
            metrics.compactionTotal.observeNanosAsMillis(nanos);
            metrics.lastCompaction.set(TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis()));
        }
    }
}
