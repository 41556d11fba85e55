package dev.pharos.server.observation.metrics;

/** Metrics of Raft: leadership, proposals and linearizable reads. */
public final class RaftMetrics extends MetricRegistry {
    public final Gauge hasLeader = gauge("etcd_server_has_leader", "1 while this member has a leader.");
    public final Gauge isLeader = gauge("etcd_server_is_leader", "1 while this member is the leader.");
    public final Gauge isLearner = gauge("etcd_server_is_learner", "1 while this member is a learner.");
    public final Counter leaderChangesSeen =
            counter("etcd_server_leader_changes_seen_total", "Leader changes seen by this member.");
    public final Gauge proposalsCommitted =
            gauge("etcd_server_proposals_committed_total", "Index of the last committed entry.");
    public final Gauge proposalsApplied =
            gauge("etcd_server_proposals_applied_total", "Index of the last applied entry.");
    public final Gauge proposalsPending = gauge("etcd_server_proposals_pending", "Pending proposals.");
    public final Counter proposalsFailed = counter("etcd_server_proposals_failed_total", "Proposals that failed.");
    public final Counter readIndexesFailed =
            counter("etcd_server_read_indexes_failed_total", "Linearizable reads that were not confirmed.");
    public final Counter slowReadIndexes =
            counter("etcd_server_slow_read_indexes_total", "Linearizable reads confirmed late.");
    public final Counter heartbeatSendFailures =
            counter("etcd_server_heartbeat_send_failures_total", "Heartbeats sent late.");
    public final Counter learnerPromoteSuccesses =
            counter("etcd_server_learner_promote_successes", "Learners promoted by this leader.");
    public final LabelledMetric<Counter> learnerPromoteFailures =
            counters("etcd_server_learner_promote_failures", "Promotions rejected by this leader.", "Reason");
    public final Gauge snapshotApplyInProgress =
            gauge("etcd_server_snapshot_apply_in_progress_total", "1 while a received snapshot replaces the store.");
}
