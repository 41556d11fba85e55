package dev.pharos.runtime.budget;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Paces the logins that a proxy makes for its clients. Members throttle the failed logins of an address, and those of a
 * user from that address. This queue stays below both rates, and lets its clients take turns, so that the wrong
 * passwords of one client do not lock out the others. Only a few logins run concurrently, and a failed login holds its
 * slot and its name for a second. The newest login of a client comes first. Owned by the event loop.
 */
public final class LoginQueue {
    private static final int MAX_RUNNING = 4;
    private static final int MAX_WAITING = 200;
    private static final long PAUSE_MILLIS = 1000;
    private static final long WAIT_SECONDS = 5;

    private final ScheduledExecutorService loop;
    private final FairQueue<Object, Attempt> waiting = new FairQueue<>();
    private final Map<String, Attempt> runningByName = new HashMap<>();

    private record Attempt(String name, String password, CompletableFuture<Void> turn) {
        boolean hasCredentialsOf(Attempt other) {
            return name.equals(other.name) && password.equals(other.password);
        }
    }

    public LoginQueue(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    /**
     * Starts a login when it is the client's turn. Fails with a {@link RejectedExecutionException} if that takes too
     * long.
     *
     * @param login must complete on the event loop; cancel its future if no password was checked
     */
    public <T> CompletableFuture<T> submit(
            String name, String password, Object client, Supplier<CompletableFuture<T>> login) {
        Attempt attempt = new Attempt(name, password, new CompletableFuture<>());
        waiting.addFirst(client, attempt, MAX_WAITING).ifPresent(oldest -> reject(client, oldest));
        Future<?> timeout = loop.schedule(() -> reject(client, attempt), WAIT_SECONDS, TimeUnit.SECONDS);
        loop.execute(this::startMore);
        return attempt.turn()
                .whenComplete((started, rejected) -> timeout.cancel(false))
                .thenCompose(started -> login.get().whenComplete((result, failure) -> {
                    if (failure == null) {
                        loop.execute(() -> onSuccess(attempt));
                    } else if (failure instanceof CancellationException) {
                        loop.execute(() -> release(attempt));
                    } else {
                        detach(loop.schedule(() -> release(attempt), PAUSE_MILLIS, TimeUnit.MILLISECONDS));
                    }
                }));
    }

    /** All instances of an application may log in at once. They need not wait for each other. */
    private void onSuccess(Attempt correct) {
        for (Attempt same = waiting.poll(correct::hasCredentialsOf);
                same != null;
                same = waiting.poll(correct::hasCredentialsOf)) {
            same.turn().complete(null);
        }
        release(correct);
    }

    private void release(Attempt attempt) {
        runningByName.remove(attempt.name(), attempt);
        startMore();
    }

    private void reject(Object client, Attempt attempt) {
        waiting.remove(client, attempt);
        attempt.turn()
                .completeExceptionally(new RejectedExecutionException("too many logins are pending; retry later"));
    }

    private void startMore() {
        Attempt next = runningByName.size() < MAX_RUNNING
                ? waiting.poll(attempt -> !runningByName.containsKey(attempt.name()))
                : null;
        if (next != null) {
            runningByName.put(next.name(), next);
            next.turn().complete(null);
            loop.execute(this::startMore);
        }
    }
}
