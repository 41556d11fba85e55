package dev.pharos.server.cluster.leader;

import static dev.pharos.wire.internal.DetachedFutures.repeat;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.alarm.Alarm.Kind;
import dev.pharos.kvstore.mvcc.KeyValueHash;
import dev.pharos.kvstore.mvcc.StoreHash;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.server.cluster.peer.PeerClient.PeerHashResponse;
import dev.pharos.server.config.FeatureGates.FeatureGate;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Schedules the periodic corruption checks that the options enable. They run only while this member leads, on a thread
 * of their own because a check may read the whole store.
 */
public final class CorruptionCheckScheduler implements AutoCloseable {
    private final MemberContext member;
    private final ServerLog log;

    /** Its thread starts when the first check is scheduled. */
    private final ScheduledExecutorService executor =
            Executors.newSingleThreadScheduledExecutor(new ThreadFactoryBuilder()
                    .setNameFormat("corruption-check")
                    .setDaemon(true)
                    .build());

    /** Blocks while other members compute their hashes; throws if the check couldn't be completed. */
    private interface Check {
        void run() throws InterruptedException;
    }

    private CorruptionCheckScheduler(MemberContext member, ServerLog log) {
        this.member = member;
        this.log = log;
    }

    public static CorruptionCheckScheduler start(
            ServerOptions options, MemberContext member, PeerHashCollector peerHashes, ServerLog log) {
        CorruptionCheckScheduler scheduler = new CorruptionCheckScheduler(member, log);
        Duration interval = options.storage().corruptCheckInterval();
        if (!interval.isZero()) {
            log.info("enabled corruption checking")
                    .with("local-member-id", Long.toHexString(member.memberId()))
                    .with("interval", interval)
                    .write();
            scheduler.schedule(() -> scheduler.checkLatestData(peerHashes), interval);
        }
        if (options.gates().isEnabled(FeatureGate.COMPACT_HASH_CHECK)) {
            CompactHashCheck check = new CompactHashCheck(member, peerHashes, scheduler::raiseAlarm, log);
            scheduler.schedule(check::run, options.storage().compactHashCheckInterval());
        }
        return scheduler;
    }

    private void schedule(Check check, Duration interval) {
        long nanos = interval.toNanos();
        repeat(executor, () -> runIfLeader(check), nanos, nanos, TimeUnit.NANOSECONDS);
    }

    private void runIfLeader(Check check) {
        try {
            if (member.isLeader()) {
                check.run();
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException failure) {
            log.warn("failed to check hash KV").with(failure).write();
        }
    }

    /** Compares the latest data of all members. Hashes the whole store twice. */
    private void checkLatestData(PeerHashCollector peerHashes) throws InterruptedException {
        StoreHash store = member.store().hash();
        KeyValueHash before = store.hashKv(0);
        List<PeerHashResult> responses = peerHashes.collect(before.revision());
        member.reads().confirm().join();
        KeyValueHash after = member.store().hash().hashKv(0);
        PeriodicHashComparison.of(member.memberId(), before, responses, after).ifPresent(mismatch -> {
            log.warn(mismatch.reason())
                    .with("leader-revision", after.revision())
                    .with("leader-compact-revision", after.compactRevision())
                    .with("leader-hash", Integer.toUnsignedLong(before.hash()))
                    .with("follower-peer-id", Long.toHexString(mismatch.suspect()))
                    .write();
            raiseAlarm(mismatch.suspect());
        });
        long checked = responses.stream()
                .filter(response -> response.hash().isPresent())
                .count();
        log.info("finished peer corruption check")
                .with("number-of-peers-checked", checked)
                .write();
    }

    /**
     * Raises the CORRUPT alarm, which makes the cluster reject writes, unless it is active. Blocks until it is applied.
     *
     * @param suspect the member whose data differs; 0 if that isn't known
     * @throws CompletionException if the alarm couldn't be raised; the next check tries again
     */
    private void raiseAlarm(long suspect) {
        if (!member.applied().alarms().active().contains(new Alarm(suspect, Kind.CORRUPT))) {
            member.ownWrites()
                    .alarm(AlarmAction.ACTIVATE, AlarmType.CORRUPT, suspect)
                    .join();
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }

    /**
     * The result of comparing all members' latest data, if there is a mismatch.
     *
     * @param suspect the member whose data differs from the leader's; the leader itself if its own two hashes differ
     */
    record PeriodicHashComparison(long suspect, String reason) {
        /**
         * Compares the hashes of one check.
         *
         * @param before the leader's hash, computed before the other members' hashes were requested at its revision
         * @param after the leader's hash once it had applied everything that the other members may have applied
         */
        static Optional<PeriodicHashComparison> of(
                long leader, KeyValueHash before, List<PeerHashResult> responses, KeyValueHash after) {
            boolean isSameState =
                    before.revision() == after.revision() && before.compactRevision() == after.compactRevision();
            if (isSameState && before.hash() != after.hash()) {
                return Optional.of(new PeriodicHashComparison(leader, "found hash mismatch"));
            }
            for (PeerHashResult response : responses) {
                Optional<PeriodicHashComparison> mismatch = response.hash()
                        .flatMap(hash -> reason(hash, after))
                        .or(() -> response.isComparableAndDiffersFrom(before)
                                ? Optional.of("same compact revision then hashes must match")
                                : Optional.empty())
                        .map(reason ->
                                new PeriodicHashComparison(response.peer().id(), reason));
                if (mismatch.isPresent()) {
                    return mismatch;
                }
            }
            return Optional.empty();
        }

        private static Optional<String> reason(PeerHashResponse theirs, KeyValueHash after) {
            if (theirs.revision() > after.revision()) {
                return Optional.of("revision from follower must be less than or equal to leader's");
            }
            return theirs.compactRevision() > after.compactRevision()
                    ? Optional.of("compact revision from follower must be less than or equal to leader's")
                    : Optional.empty();
        }
    }
}
