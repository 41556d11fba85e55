package dev.pharos.agent.compat;

import dev.pharos.runtime.budget.FairQueue;
import dev.pharos.wire.internal.Tenant;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Paces the logins of callers. The members refuse an address from which more than five wrong passwords come in a
 * second, or one for the same name, and all callers share the agent's address with the agent itself. So a few logins
 * run at a time, one for each name, and a failed one keeps its place for a second.
 *
 * <p>Addresses take turns. The newest login of an address comes first, so a burst of guesses delays nobody after it.
 * Belongs to the event loop.
 */
// The ignored futures are the last stages of their chains.
@SuppressWarnings("FutureReturnValueIgnored")
final class LoginQueue {
    private static final int MAX_RUNNING = 4;
    private static final int MAX_WAITING = 200;
    private static final long PAUSE_MILLIS = 1000;
    private static final long WAIT_SECONDS = 5;

    private final ScheduledExecutorService loop;
    private final FairQueue<String, Attempt> waiting = new FairQueue<>();
    private final Set<String> running = new HashSet<>();

    private record Attempt(String name, CompletableFuture<Void> turn) {}

    LoginQueue(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    /** @param login must complete on the event loop */
    <T> CompletableFuture<T> submit(String name, Tenant client, Supplier<CompletableFuture<T>> login) {
        // A local program can choose among all of these.
        String address = client.name().startsWith("127.") ? "loopback" : client.name();
        Attempt attempt = new Attempt(name, new CompletableFuture<>());
        waiting.addFirst(address, attempt, MAX_WAITING).ifPresent(oldest -> refuse(address, oldest));
        loop.schedule(() -> refuse(address, attempt), WAIT_SECONDS, TimeUnit.SECONDS);
        loop.execute(this::startMore);
        return attempt.turn()
                .thenCompose(started -> login.get()
                        .whenComplete((user, failure) -> loop.schedule(
                                () -> {
                                    running.remove(name);
                                    startMore();
                                },
                                failure == null ? 0 : PAUSE_MILLIS,
                                TimeUnit.MILLISECONDS)));
    }

    private void refuse(String address, Attempt attempt) {
        waiting.remove(address, attempt);
        attempt.turn().completeExceptionally(new RefusedException(429, "too many logins are waiting; try again"));
    }

    private void startMore() {
        Attempt next = running.size() < MAX_RUNNING ? waiting.poll(attempt -> !running.contains(attempt.name())) : null;
        if (next != null) {
            running.add(next.name());
            next.turn().complete(null);
            loop.execute(this::startMore);
        }
    }
}
