package dev.pharos.kvstore.operations;

import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.pharos.wire.proto.pharospb.HistoryUse;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * Does what an operator of etcd does when the quota or the memory runs short: compacts the oldest history, lowers
 * {@code dbSize}, and disarms this member's NOSPACE alarm once there is free space.
 *
 * <p>History gives way in stages as it fills the space (ADR 34): first what is older than an hour, then what no watch
 * and no backup needs, then what only watches need, and finally what a backup needs. The minimum retention is always
 * kept; {@link HistoryThrottle} slows the writers down instead.
 *
 * <p>Every member does this for itself, not only the leader: quotas and heaps may differ, and the leader may be etcd.
 * It proposes only commands that a client could send, so all members stay consistent. Not thread-safe.
 */
public final class AutoMaintenance {
    private static final System.Logger LOG = System.getLogger(AutoMaintenance.class.getName());

    /** About how long it takes from the end of the retention until the space is free. */
    static final Duration REACTION_TIME = Duration.ofSeconds(3);

    /** This much history is kept unless it would get in the way of writes. */
    public static final Duration PREFERRED_RETENTION = Duration.ofHours(1);

    // Values of SpaceUsage.historyFraction.
    private static final double SHORTEN_ABOVE = 0.65;
    private static final double OVERTAKE_WATCHES_ABOVE = HistoryThrottle.THROTTLE_ABOVE;
    private static final double OVERTAKE_BACKUPS_ABOVE = 0.95;

    private static final long WARNING_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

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

    // Written by the thread that completes a step.
    private volatile long nextWarningNanos;
    private volatile String shortenedBy = "";

    /**
     * The limit on how much history may be compacted.
     *
     * @param minRetention the minimum time for which each revision is kept
     * @param revisionAgo returns the revision that was current some time ago, or 0 if it isn't known
     * @param uses asks the members how their clients use the history
     */
    public record History(
            Duration minRetention,
            ToLongFunction<Duration> revisionAgo,
            Supplier<CompletionStage<List<HistoryUse>>> uses) {}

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
        this.nextWarningNanos = nowNanos;
        this.disarmNanos = nowNanos + DISARM_AFTER_NANOS;
    }

    /** Runs the next step, unless the previous one is still in progress. Call it about once a second. */
    public void check(long nowNanos) {
        MvccStore store = member.store();
        Optional<Alarm> alarm = findOwnAlarm();
        if (alarm.isEmpty() || quota.lastingUsage() >= DISARM_BELOW) {
            disarmNanos = nowNanos + DISARM_AFTER_NANOS;
        }
        if (quota.quotaBytes() > 0 && store.fileBytes() > COMPACT_ABOVE * quota.quotaBytes()) {
            store.defragment();
        }
        if (!proposal.isDone() || member.status().leader() == 0) {
            return;
        }
        double threshold = isLowOnSpace ? COMPACT_DOWN_TO : COMPACT_ABOVE;
        Optional<SpaceUsage> scarce = quota.usages().stream()
                .filter(usage -> usage.hasHistory() && usage.fraction() > threshold)
                .max(Comparator.comparingDouble(SpaceUsage::historyFraction));
        isLowOnSpace = scarce.isPresent();
        if (nowNanos - disarmNanos >= 0) {
            start(
                    "disarming the NOSPACE alarm",
                    quota.propose(AlarmAction.DEACTIVATE, alarm.orElseThrow().member()));
        } else if ((isLowOnSpace || alarm.isPresent()) && store.hasDeadKeys()) {
            // Dead keys are freed when the next entry is applied, and clients may not be writing.
            start("freeing the memory of deleted keys", quota.propose(AlarmAction.GET, 0));
        } else if (isLowOnSpace && !store.isCompacting()) {
            history.ifPresent(limit -> compact(limit, scarce.orElseThrow(), nowNanos));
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

    private void compact(History limit, SpaceUsage usage, long nowNanos) {
        boolean isUrgent = usage.fraction() > COMPACT_ABOVE && usage.historyFraction() > SHORTEN_ABOVE;
        long allowed = limit.revisionAgo().applyAsLong(limit.minRetention());
        long preferred = Math.min(allowed, limit.revisionAgo().applyAsLong(PREFERRED_RETENTION));
        long from = Math.max(1, member.store().compactRevision());
        double part = Math.max(1.0 / STEPS, usage.historyFraction() - SHORTEN_ABOVE);
        long step = from + Math.max(1, (long) (part * (member.store().revision() - from)));
        long target = Math.min(step, isUrgent ? allowed : preferred);
        if (target <= from || (!isUrgent && nowNanos - nextCompactionNanos < 0)) {
            return;
        }
        if (target == preferred) {
            nextCompactionNanos = nowNanos + PREFERRED_RETENTION.toNanos() / STEPS;
        }
        start("compacting the history", limit.uses().get().thenCompose(uses -> {
            long revision = Math.min(target, oldestNeeded(uses, usage, from));
            if (revision <= from) {
                return CompletableFuture.completedFuture(null);
            }
            LOG.log(Level.INFO, "compacting the history before revision " + revision + " to free space: " + usage);
            if (revision > preferred) {
                reportShortening(uses, usage, nowNanos);
            }
            return member.ownWrites().compact(revision).thenRun(() -> {});
        }));
    }

    /**
     * Returns the oldest revision that is kept for a reader. A reader before {@code from} has lost its place already.
     */
    private static long oldestNeeded(List<HistoryUse> uses, SpaceUsage usage, long from) {
        double filled = usage.historyFraction();
        return uses.stream()
                .flatMapToLong(use -> LongStream.of(
                        filled > OVERTAKE_WATCHES_ABOVE ? 0 : use.getWatchRevision(),
                        filled > OVERTAKE_BACKUPS_ABOVE ? 0 : use.getBackupRevision()))
                .filter(revision -> revision >= from)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private void reportShortening(List<HistoryUse> uses, SpaceUsage usage, long nowNanos) {
        shortenedBy = uses.stream()
                .max(Comparator.comparingDouble(HistoryUse::getHeaviestWriterShare))
                .map(HistoryUse::getHeaviestWriter)
                .filter(name -> !name.isEmpty())
                .orElse("unknown");
        if (nowNanos - nextWarningNanos >= 0) {
            nextWarningNanos = nowNanos + WARNING_INTERVAL_NANOS;
            LOG.log(
                    Level.WARNING,
                    "shortening the history to less than an hour, because " + usage + "; the heaviest writer is "
                            + shortenedBy + ". To keep more history, limit that writer with a quota, or increase "
                            + usage.space().setting);
        }
    }

    /** Returns the heaviest writer when this member shortened the history within the last hour. Thread-safe. */
    public Optional<String> shortenedBy(long nowNanos) {
        return Optional.of(shortenedBy)
                .filter(name -> !name.isEmpty() && nowNanos - nextWarningNanos < PREFERRED_RETENTION.toNanos());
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
