package dev.pharos.kvstore.lease;

import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions.Checkpoints;
import dev.pharos.kvstore.lease.LeaseStore.RemainingTtl;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The lease stores of several members that apply the same log, without the rest of a cluster. */
final class LeaseCluster implements LeaseProposals {
    private record Entry(long term, long revoked, List<RemainingTtl> checkpoints, CompletableFuture<Void> outcome) {}

    private final ManualClock clock = new ManualClock();
    private final ManualExecutor threads = new ManualExecutor();
    private final List<LeaseStore> books = new ArrayList<>();
    private final List<LeaseReaper> reapers = new ArrayList<>();
    private final List<LeaseRenewals> renewals = new ArrayList<>();
    private final ArrayDeque<Entry> unapplied = new ArrayDeque<>();
    private boolean holding;
    private int leader;
    private long term;
    private int checkpointsApplied;
    private int largestCheckpoint;

    LeaseCluster(int members, Checkpoints checkpoints) {
        for (int i = 0; i < members; i++) {
            LeaseStore book = new LeaseStore(LeaseOptions.of(2, checkpoints), clock, Runnable::run);
            books.add(book);
            reapers.add(new LeaseReaper(book, this, LeaseReaper.Limits.defaults(), threads, clock));
            renewals.add(new LeaseRenewals(book, this));
        }
    }

    LeaseStore book(int member) {
        return books.get(member);
    }

    void elect(int member) {
        books.get(leader).demote();
        leader = member;
        term++;
        books.get(leader).promote(Duration.ofSeconds(1), term);
    }

    void grant(long id, long ttlSeconds) {
        books.forEach(book -> book.grant(id, ttlSeconds));
    }

    CompletableFuture<Long> renew(long id) {
        CompletionStage<Long> renewal = renewals.get(leader).renew(id);
        if (!holding) {
            applyAll();
        }
        return renewal.toCompletableFuture();
    }

    long remainingSeconds(long id) {
        return books.get(leader).timeToLive(id).orElseThrow().remainingSeconds();
    }

    long nowNanos() {
        return clock.getAsLong();
    }

    int checkpointsApplied() {
        return checkpointsApplied;
    }

    int largestCheckpoint() {
        return largestCheckpoint;
    }

    /** Applies nothing until {@link #applyAll}. */
    void holdBack() {
        holding = true;
    }

    void run(long seconds) {
        for (long half = 0; half < 2 * seconds; half++) {
            clock.advance(Duration.ofMillis(500));
            reapers.forEach(LeaseReaper::check);
            threads.runAll();
            if (!holding) {
                applyAll();
            }
        }
    }

    void applyAll() {
        holding = false;
        for (Entry entry = unapplied.poll(); entry != null; entry = unapplied.poll()) {
            apply(entry);
            threads.runAll();
        }
    }

    /** Proposals of earlier leaders have no effect. */
    private void apply(Entry entry) {
        if (entry.term() != term) {
            entry.outcome().completeExceptionally(new IllegalStateException("of an older leader"));
            return;
        }
        for (LeaseStore book : books) {
            if (entry.checkpoints().isEmpty() && book.exists(entry.revoked())) {
                book.revoke(entry.revoked());
            }
            entry.checkpoints().forEach(one -> book.checkpoint(one.id(), one.seconds()));
            book.completeRevokes();
        }
        if (entry.checkpoints().stream().anyMatch(one -> one.seconds() > 0)) {
            checkpointsApplied++;
            largestCheckpoint = Math.max(largestCheckpoint, entry.checkpoints().size());
        }
        entry.outcome().complete(null);
    }

    @Override
    public CompletionStage<?> revoke(long id, long leaderTerm) {
        return add(new Entry(leaderTerm, id, List.of(), new CompletableFuture<>()));
    }

    @Override
    public CompletionStage<?> checkpoint(List<RemainingTtl> checkpoints, long leaderTerm) {
        return add(new Entry(leaderTerm, 0, checkpoints, new CompletableFuture<>()));
    }

    private CompletionStage<?> add(Entry entry) {
        unapplied.addLast(entry);
        return entry.outcome();
    }
}
