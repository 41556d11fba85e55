package dev.pharos.server.cluster.leader;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.apply.KvStateMachine.TermListener;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.raft.model.RaftEvent;
import dev.pharos.raft.model.RaftEvent.ImpossibleMessage;
import dev.pharos.raft.model.RaftEvent.LeaderStalled;
import dev.pharos.raft.model.RaftEvent.RoleChanged;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RoleName;
import dev.pharos.raft.statemachine.RaftObserver;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.observation.metrics.ServerMetrics;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Reacts to events of the Raft node: starts and stops lease expiry with leadership, and reports role changes and
 * failures. Called on the Raft thread and on the apply thread; the lock synchronizes these two threads.
 */
public final class LeadershipListener implements RaftObserver, TermListener {
    /** A single impossible heartbeat could be the fault of another member. */
    private static final int MAX_IMPOSSIBLE_HEARTBEATS = 10;

    private final LeaseStore leases;
    private final Duration electionTimeout;
    private final ServerMetrics metrics;
    private final ServerLog log;
    private final Consumer<Throwable> onFailure;
    private final Consumer<Heartbeat> onLostEntries;
    private volatile Instant leaderSince = Instant.now();
    private long leader;

    @GuardedBy("this")
    private long leadingTerm;

    @GuardedBy("this")
    private long appliedTerm;

    /** The last term in which this member has voted or stood for election. */
    @GuardedBy("this")
    private long electionTerm;

    @GuardedBy("this")
    private boolean hasKnownLeader;

    /** When the whole cluster restarted. A restart is assumed if this member saw the election of its first leader. */
    @GuardedBy("this")
    private OptionalLong restartNanos = OptionalLong.empty();

    /**
     * Heartbeats of the current leader that refer to entries that this member doesn't have. Owned by the Raft thread.
     */
    private int impossibleHeartbeats;

    public LeadershipListener(
            LeaseStore leases,
            Duration electionTimeout,
            ServerMetrics metrics,
            ServerLog log,
            Consumer<Throwable> onFailure,
            Consumer<Heartbeat> onLostEntries) {
        this.leases = leases;
        this.electionTimeout = electionTimeout;
        this.metrics = metrics;
        this.log = log;
        this.onFailure = onFailure;
        this.onLostEntries = onLostEntries;
    }

    @Override
    public void onEvent(RaftEvent event) {
        if (event instanceof RoleChanged taken) {
            impossibleHeartbeats = 0;
            onRoleChange(taken);
        } else if (event instanceof LeaderStalled stalled) {
            log.warn("transferring leadership: writes to the WAL or the store are stalled; check the disk")
                    .with("term", stalled.term())
                    .with("successor", Long.toHexString(stalled.successor()))
                    .write();
        } else if (event instanceof ImpossibleMessage impossible
                && impossible.message() instanceof Heartbeat heartbeat
                && heartbeat.from() == leader) {
            onImpossibleHeartbeat(heartbeat);
        }
    }

    /**
     * A heartbeat refers only to entries that this member has acknowledged. If the entries are missing, the leader
     * would refer to them indefinitely, so the member fails.
     */
    private void onImpossibleHeartbeat(Heartbeat heartbeat) {
        impossibleHeartbeats++;
        if (impossibleHeartbeats == MAX_IMPOSSIBLE_HEARTBEATS) {
            onLostEntries.accept(heartbeat);
        }
    }

    @Override
    public synchronized void termStarted(long term) {
        appliedTerm = term;
        promoteLeasesIfLeading();
    }

    /** Restarts the TTLs of all leases, because their clients couldn't reach this member until now. */
    public synchronized void servingStarted() {
        if (restartNanos.isPresent()) {
            restartNanos = OptionalLong.of(System.nanoTime());
        }
        promoteLeasesIfLeading();
    }

    /**
     * Starts lease expiry once this leader has applied all lease entries of earlier leaders. All leases
     * are extended by an election timeout, because no client could renew them during the election.
     */
    @GuardedBy("this")
    private void promoteLeasesIfLeading() {
        if (leadingTerm == 0 || leadingTerm != appliedTerm) {
            return;
        }
        if (restartNanos.isPresent()) {
            Duration sinceRestart = Duration.ofNanos(System.nanoTime() - restartNanos.getAsLong());
            leases.promoteAfterRestart(electionTimeout, leadingTerm, sinceRestart);
        } else {
            leases.promote(electionTimeout, leadingTerm);
        }
    }

    private void onRoleChange(RoleChanged taken) {
        synchronized (this) {
            detectRestart(taken);
            if (taken.role() == RoleName.LEADER) {
                leadingTerm = taken.term();
                promoteLeasesIfLeading();
            } else {
                leadingTerm = 0;
                leases.demote();
            }
        }
        if (taken.leader() != 0 && taken.leader() != leader) {
            metrics.raft().leaderChangesSeen.increment();
            leaderSince = Instant.now();
        }
        leader = taken.leader();
        log.info("raft role changed")
                .with("role", taken.role().name().toLowerCase(Locale.ROOT))
                .with("term", taken.term())
                .with("leader", Long.toHexString(taken.leader()))
                .write();
    }

    /** Cold JVMs under heavy load often hold another election, which must not end the leases' grace period. */
    @GuardedBy("this")
    private void detectRestart(RoleChanged taken) {
        if (taken.leader() == 0) {
            electionTerm = taken.role() == RoleName.PRE_CANDIDATE ? electionTerm : taken.term();
        } else if (!hasKnownLeader) {
            hasKnownLeader = true;
            if (taken.role() == RoleName.LEADER || taken.term() == electionTerm) {
                restartNanos = OptionalLong.of(System.nanoTime());
            }
        }
    }

    /** When this member learned of the current leader. Thread-safe. */
    public Instant leaderSince() {
        return leaderSince;
    }

    @Override
    public void onLogWrite(int entries, long nanos) {
        metrics.disk().logSync.observeNanosAsSeconds(nanos);
    }

    @Override
    public void onFailure(Throwable cause) {
        onFailure.accept(cause);
    }
}
