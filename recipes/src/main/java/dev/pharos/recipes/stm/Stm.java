package dev.pharos.recipes.stm;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.recipes.WriteConflictException;
import dev.pharos.recipes.internal.contention.FairTurn;
import dev.pharos.recipes.internal.retry.RetryBackoff;
import dev.pharos.recipes.internal.retry.RetryingCommitter;
import dev.pharos.recipes.stm.CommitAttempt.WriteConflict;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Software transactional memory, which lets you write transactions as ordinary code. A function reads and writes keys,
 * and its writes are committed atomically. After a conflict with another client, the function runs again. A transaction
 * that conflicts repeatedly is given a turn, during which the competing transactions wait.
 *
 * <pre>{@code
 * long left = Stm.run(client, tx -> {
 *     long balance = Long.parseLong(tx.get("accounts/a").orElse("0"));
 *     tx.put("accounts/a", Long.toString(balance - 10));
 *     return balance - 10;
 * });
 * }</pre>
 *
 * <p><b>Guarantee.</b> Transactions are isolated as described by the {@link IsolationLevel}, by default at the
 * strictest level. The commit conditions are the same as in etcd's Go client, so the transactions of both clients are
 * isolated from each other. A transaction is applied exactly once, even if servers fail or a response is lost
 * ({@link RetryingCommitter}).
 *
 * <p><b>Limits.</b> A {@link CallOutcomeUnknownException} means that it is impossible to determine whether the
 * transaction was applied. This exception follows every lost response if no commit condition checks a key that the
 * transaction writes. That is the case if the transaction read nothing or, below the strictest level, read only keys
 * that it does not write. A transaction is limited to about 120 keys, or about 60 if it both reads and writes them. The
 * function must have no side effects, because it may run several times.
 *
 * <p>This class is immutable and thread-safe.
 */
public final class Stm {
    private static final int DEFAULT_MAX_ATTEMPTS = 100;
    private static final Duration MAX_DELAY = Duration.ofMillis(100);

    private final Client client;
    private final IsolationLevel isolation;
    private final int maxAttempts;
    private final List<Compare> guards;

    private Stm(Client client, IsolationLevel isolation, int maxAttempts, List<Compare> guards) {
        this.client = client;
        this.isolation = isolation;
        this.maxAttempts = maxAttempts;
        this.guards = guards;
    }

    /** Runs a transaction with the default options. */
    public static <R extends @Nullable Object> R run(Client client, Function<Transaction, R> function) {
        return of(client).run(function);
    }

    public static Stm of(Client client) {
        return new Stm(client, IsolationLevel.SERIALIZABLE_SNAPSHOT, DEFAULT_MAX_ATTEMPTS, List.of());
    }

    public Stm withIsolation(IsolationLevel level) {
        return new Stm(client, level, maxAttempts, guards);
    }

    /** Returns a copy with this limit on the number of attempts that fail with a conflict. The default is 100. */
    public Stm withMaxAttempts(int max) {
        if (max < 1) {
            throw new IllegalArgumentException("the number of attempts must be at least 1, not " + max);
        }
        return new Stm(client, isolation, max, guards);
    }

    /**
     * Returns a copy that commits only while the given conditions are true, such as the guard of a lock or a
     * leadership. Earlier guards continue to apply.
     */
    public Stm withGuard(Compare... conditions) {
        List<Compare> all =
                Stream.concat(guards.stream(), Stream.of(conditions)).toList();
        return new Stm(client, isolation, maxAttempts, all);
    }

    /**
     * Runs the function, and runs it again after each conflict, until its changes are committed. If the function
     * throws, the exception is propagated to the caller, and nothing is written.
     *
     * @return the result of the last run
     * @throws WriteConflictException if every attempt conflicted with a write of another client
     * @throws GuardFailedException if a guard condition is false
     */
    public <R extends @Nullable Object> R run(Function<Transaction, R> function) {
        return run(function, () -> true);
    }

    /**
     * Asynchronous variant of {@link #run(Function)}. The function runs on a callback thread. Cancelling the future
     * prevents a commit that has not started yet, but does not stop a commit that is in progress.
     */
    public <R extends @Nullable Object> CompletableFuture<R> runAsync(Function<Transaction, R> function) {
        CompletableFuture<R> result = new CompletableFuture<>();
        InternalClients.dispatcher(client).serialExecutor().execute(() -> {
            try {
                result.complete(run(function, () -> !result.isDone()));
            } catch (RuntimeException | Error failure) {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    private <R extends @Nullable Object> R run(Function<Transaction, R> function, BooleanSupplier isWanted) {
        FairTurn turn = new FairTurn(client);
        try {
            return attemptUntilCommitted(function, isWanted, turn);
        } finally {
            Futures.awaitUninterruptibly(turn.end());
        }
    }

    private <R extends @Nullable Object> R attemptUntilCommitted(
            Function<Transaction, R> function, BooleanSupplier isWanted, FairTurn turn) {
        RetryingCommitter committer = new RetryingCommitter(client);
        RetryBackoff backoff = new RetryBackoff(MAX_DELAY);
        Map<Bytes, GetResult> prefetched = Map.of();
        int losses = 0;
        for (int attempt = 1; ; attempt++) {
            Transaction transaction = new Transaction(new ReadSet(committer, isolation, prefetched));
            R result = function.apply(transaction);
            if (!isWanted.getAsBoolean()) {
                throw new CancellationException("the transaction was cancelled");
            }
            CommitAttempt commit = new CommitAttempt(committer, isolation, guards, transaction);
            Optional<WriteConflict> conflict = commit.commit(turn);
            if (conflict.isEmpty()) {
                return result;
            }
            // If no key was written, another transaction has its turn, and this one will soon queue behind it.
            boolean isWaiting = conflict.get().written().isEmpty() && attempt <= FairTurn.ATTEMPTS_WITHOUT_TURN;
            if (!isWaiting && ++losses == maxAttempts) {
                throw new WriteConflictException(conflict.get().written(), losses);
            }
            boolean needsTurn = attempt >= FairTurn.ATTEMPTS_WITHOUT_TURN;
            CompletableFuture<Void> delay = backoff.next();
            prefetched = delay.isDone() && !needsTurn ? conflict.get().now() : Map.of();
            Futures.await(delay);
            if (needsTurn) {
                Futures.await(turn.take(commit.usedKeys()));
            }
        }
    }
}
