package dev.pharos.server.cluster.leader;

import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.server.config.FeatureGate;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.observation.log.ServerLog;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the periodic corruption checks that the options enable. They run only while this member leads, on a thread
 * of their own because a check may read the whole store.
 */
public final class CorruptionCheckScheduler implements AutoCloseable {
    private final MemberContext member;
    private final ServerLog log;
    private @Nullable ScheduledExecutorService executorService;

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
            scheduler.schedule(new PeriodicCorruptCheck(member, peerHashes, log), interval);
        }
        if (options.gates().isEnabled(FeatureGate.COMPACT_HASH_CHECK)) {
            scheduler.schedule(
                    new CompactHashCheck(member, peerHashes, log),
                    options.storage().compactHashCheckInterval());
        }
        return scheduler;
    }

    private void schedule(CorruptionCheck check, Duration interval) {
        long nanos = interval.toNanos();
        Future<?> unused =
                executor().scheduleWithFixedDelay(() -> runIfLeader(check), nanos, nanos, TimeUnit.NANOSECONDS);
    }

    private ScheduledExecutorService executor() {
        ScheduledExecutorService executor = executorService;
        if (executor == null) {
            executor = Executors.newSingleThreadScheduledExecutor(task -> {
                Thread checkThread = new Thread(task, "corruption-check");
                checkThread.setDaemon(true);
                return checkThread;
            });
            executorService = executor;
        }
        return executor;
    }

    /** Never throws, because that would end the schedule. */
    private void runIfLeader(CorruptionCheck check) {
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

    @Override
    public void close() {
        if (executorService != null) {
            executorService.shutdownNow();
        }
    }
}
