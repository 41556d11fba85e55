package dev.pharos.server.cluster.peer;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.QuotaEnforcer;
import dev.pharos.kvstore.watch.WatchHub;
import dev.pharos.wire.proto.pharospb.HistoryUse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Finds out which history the watches and backups of all members still need, and who writes it. Thread-safe. */
public final class HistoryUseCollector {
    /** A continuous backup reads every second. One that has been silent for this long counts as stopped. */
    private static final Duration BACKUP_TIMEOUT = Duration.ofMinutes(1);

    private static final long RESPONSE_TIMEOUT_MILLIS = 1000;

    private final MemberContext member;
    private final WatchHub watches;
    private final QuotaEnforcer quota;
    private final PeerClient peers;

    /** The positions from which backups have recently read, and from which they may read again after a failure. */
    private final Cache<Long, Boolean> backupRevisions = Caffeine.newBuilder()
            .expireAfterWrite(BACKUP_TIMEOUT)
            .maximumSize(10_000)
            .executor(Runnable::run)
            .build();

    public HistoryUseCollector(MemberContext member, WatchHub watches, QuotaEnforcer quota, PeerClient peers) {
        this.member = member;
        this.watches = watches;
        this.quota = quota;
        this.peers = peers;
    }

    /** A continuous backup has read the changes after a revision. */
    public void onBackupRead(long revision) {
        backupRevisions.put(revision, true);
    }

    CompletableFuture<HistoryUse> ofThisMember() {
        long first = Math.max(1, member.store().compactRevision());
        long backup = backupRevisions.asMap().keySet().stream()
                .filter(revision -> revision >= first)
                .min(Long::compare)
                .orElse(0L);
        return watches.oldestNeededRevision(first)
                .thenApply(watch -> quota.heaviestWriter().toBuilder()
                        .setWatchRevision(watch)
                        .setBackupRevision(backup)
                        .build());
    }

    /** A member that does not respond in time, or that runs etcd, counts as having no clients. */
    public CompletionStage<List<HistoryUse>> ofAllMembers() {
        HistoryUse none = HistoryUse.getDefaultInstance();
        List<CompletableFuture<HistoryUse>> uses = member.cluster().sorted().stream()
                .map(each -> each.id() == member.memberId() ? ofThisMember() : peers.historyUse(each))
                .map(use -> use.exceptionally(failure -> none)
                        .completeOnTimeout(none, RESPONSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                .toList();
        return CompletableFuture.allOf(uses.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> uses.stream().map(CompletableFuture::join).toList());
    }
}
