package dev.pharos.kvstore.operations;

import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Does what an operator of etcd does when the quota or the memory runs short: compacts the oldest history, lowers
 * {@code dbSize}, and disarms this member's NOSPACE alarm once there is free space.
 *
 * <p>Every member does this for itself, not only the leader: quotas and heaps may differ, and the leader may be etcd.
 * It proposes only commands that a client could send, so all members stay consistent. Not thread-safe.
 */
public final class AutoMaintenance {
    private static final System.Logger LOG = System.getLogger(AutoMaintenance.class.getName());

    /** The remaining space is headroom for writes that are too recent to be compacted. */
    private static final double COMPACT_ABOVE = 0.7;

    private static final double COMPACT_DOWN_TO = 0.6;

    /** The size of a revision is unknown, so each step compacts a fraction of the history and then measures again. */
    private static final int STEPS = 16;

    private static final double DISARM_BELOW = 0.9;

    /**
     * The delay prevents flapping if the store fills again at once. Scripts that raise the alarm also expect to see it.
     */
    private static final long DISARM_AFTER_NANOS = Duration.ofSeconds(15).toNanos();

    private final MemberContext member;
    private final QuotaEnforcer quota;
    private final Optional<History> history;

    private CompletableFuture<?> proposal = CompletableFuture.completedFuture(null);
    private boolean isLowOnSpace;
    private long nextCompactionNanos;
    private long disarmNanos;

    /**
     * The limit on how much history may be compacted.
     *
     * @param minRetention the minimum time for which each revision is kept
     * @param oldRevision returns the revision that was current that long ago, or 0 if it isn't known
     */
    public record History(Duration minRetention, LongSupplier oldRevision) {}

    /**
     * Creates the maintenance of a member.
     *
     * @param history empty if another mechanism compacts the history, or if compaction is disabled
     */
    public AutoMaintenance(MemberContext member, QuotaEnforcer quota, Optional<History> history, long nowNanos) {
        this.member = member;
        this.quota = quota;
        this.history = history;
        this.nextCompactionNanos = nowNanos;
        this.disarmNanos = nowNanos + DISARM_AFTER_NANOS;
    }

    /** Runs the next step, unless the previous one is still in progress. Call it about once a second. */
    public void check(long nowNanos) {
        MvccStore store = member.store();
        Optional<Alarm> alarm = findOwnAlarm();
        if (alarm.isEmpty() || quota.usage() >= DISARM_BELOW) {
            disarmNanos = nowNanos + DISARM_AFTER_NANOS;
        }
        if (quota.quotaBytes() > 0 && store.fileBytes() > COMPACT_ABOVE * quota.quotaBytes()) {
            store.defragment();
        }
        if (!proposal.isDone() || member.status().leader() == 0) {
            return;
        }
        isLowOnSpace = quota.compactableUsage() > (isLowOnSpace ? COMPACT_DOWN_TO : COMPACT_ABOVE);
        if (nowNanos - disarmNanos >= 0) {
            start(
                    "disarming the NOSPACE alarm",
                    quota.propose(AlarmAction.DEACTIVATE, alarm.orElseThrow().member()));
        } else if ((isLowOnSpace || alarm.isPresent()) && store.hasDeadKeys()) {
            // Dead keys are freed when the next entry is applied, and clients may not be writing.
            start("freeing the memory of deleted keys", quota.propose(AlarmAction.GET, 0));
        } else if (isLowOnSpace && !store.isCompacting() && nowNanos - nextCompactionNanos >= 0) {
            history.ifPresent(limit -> compact(limit, nowNanos));
        }
    }

    /** Also returns the alarm of a removed member, which can no longer disarm it. */
    private Optional<Alarm> findOwnAlarm() {
        Set<Long> removed = member.cluster().removed();
        return member.applied().alarms().active().stream()
                .filter(alarm -> alarm.kind() == Alarm.Kind.NOSPACE
                        && (alarm.member() == member.memberId() || removed.contains(alarm.member())))
                .findAny();
    }

    private void compact(History limit, long nowNanos) {
        MvccStore store = member.store();
        long from = Math.max(1, store.compactRevision());
        long old = limit.oldRevision().getAsLong();
        if (old <= from) {
            return;
        }
        long revision = Math.min(old, from + Math.max(1, (store.revision() - from) / STEPS));
        if (revision == old) {
            nextCompactionNanos = nowNanos + limit.minRetention().toNanos() / STEPS;
        }
        LOG.log(
                Level.INFO,
                "compacting the history before revision " + revision + " to free space: " + quota.describeUsage());
        start("compacting the history", member.ownWrites().compact(revision));
    }

    private void start(String what, CompletionStage<?> step) {
        proposal = step.toCompletableFuture().whenComplete((done, failure) -> {
            // Another member may have compacted first.
            if (failure != null && !KvOperations.errorOf(failure).equals(Optional.of(EtcdError.COMPACTED))) {
                LOG.log(Level.WARNING, what + " failed and will be retried: " + CompletionCause.of(failure));
            }
        });
    }
}
