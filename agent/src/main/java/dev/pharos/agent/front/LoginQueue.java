package dev.pharos.agent.front;

import dev.pharos.wire.internal.budget.Tenant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
    private final Map<String, Deque<Attempt>> waiting = new LinkedHashMap<>();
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
        Deque<Attempt> own = waiting.computeIfAbsent(address, first -> new ArrayDeque<>());
        own.push(attempt);
        if (own.size() > MAX_WAITING) {
            refuse(address, own.getLast());
        }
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
        waiting.computeIfPresent(address, (same, own) -> own.remove(attempt) && own.isEmpty() ? null : own);
        attempt.turn().completeExceptionally(new RefusedException(429, "too many logins are waiting; try again"));
    }

    private void startMore() {
        for (String address : running.size() < MAX_RUNNING ? List.copyOf(waiting.keySet()) : List.<String>of()) {
            Deque<Attempt> own = Objects.requireNonNull(waiting.get(address));
            Optional<Attempt> next = own.stream()
                    .filter(attempt -> !running.contains(attempt.name()))
                    .findFirst();
            if (next.isPresent()) {
                own.remove(next.get());
                waiting.remove(address);
                if (!own.isEmpty()) {
                    waiting.put(address, own);
                }
                running.add(next.get().name());
                next.get().turn().complete(null);
                loop.execute(this::startMore);
                return;
            }
        }
    }
}
