package dev.pharos.server.cluster.leader;

import static dev.pharos.wire.internal.DetachedFutures.repeat;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.proposal.AutoCompactor;
import dev.pharos.server.config.CompactionOptions.Retention;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.error.EtcdError;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Compacts the store periodically while this member leads (auto-compaction). Owned by its timer's thread. */
public final class AutoCompactionTask {
    private final AutoCompactor compactor;
    private final MemberContext member;
    private final ScheduledExecutorService timer;
    private final ServerLog log;

    private AutoCompactionTask(
            AutoCompactor compactor, MemberContext member, ScheduledExecutorService timer, ServerLog log) {
        this.compactor = compactor;
        this.member = member;
        this.timer = timer;
        this.log = log;
    }

    public static void start(
            Retention retention,
            ToLongFunction<Duration> revisionAgo,
            MemberContext member,
            ScheduledExecutorService timer,
            ServerLog log) {
        compactorFor(retention, revisionAgo).ifPresent(compactor -> {
            AutoCompactionTask task = new AutoCompactionTask(compactor, member, timer, log);
            long intervalMillis = compactor.intervalMillis();
            repeat(
                    timer,
                    task::check,
                    retention instanceof Retention.Period ? 0 : intervalMillis,
                    intervalMillis,
                    TimeUnit.MILLISECONDS);
        });
    }

    private static Optional<AutoCompactor> compactorFor(Retention retention, ToLongFunction<Duration> revisionAgo) {
        if (retention instanceof Retention.Period period) {
            return Optional.of(new AutoCompactor.PeriodicCompactor(period.length(), revisionAgo));
        }
        return retention instanceof Retention.Revisions revisions
                ? Optional.of(new AutoCompactor.RevisionCompactor(revisions.count()))
                : Optional.empty();
    }

    private void check() {
        long now = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        if (member.isLeader()) {
            compactor.due(now, member.store().revision()).ifPresent(this::compact);
        }
    }

    private void compact(long revision) {
        log.info("starting auto compaction").with("revision", revision).write();
        whenDone(
                member.ownWrites().compact(revision),
                (done, failure) -> timer.execute(() -> onCompacted(revision, failure)));
    }

    private void onCompacted(long revision, @Nullable Throwable failure) {
        boolean isCompacted = failure == null || KvOperations.errorOf(failure).equals(Optional.of(EtcdError.COMPACTED));
        if (isCompacted) {
            compactor.compacted(revision);
            log.info("completed auto compaction").with("revision", revision).write();
        } else {
            log.warn("auto compaction failed")
                    .with("revision", revision)
                    .with("error", String.valueOf(failure))
                    .write();
        }
    }
}
