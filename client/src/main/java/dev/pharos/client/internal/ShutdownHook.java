package dev.pharos.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The libraries' one hook for the end of the JVM. It first lets all participants drain, and only then makes them give
 * up their locks, which the requests and handlers in progress may still need. Thread-safe.
 */
public final class ShutdownHook {
    /** With the defaults, the hook ends within Docker's ten seconds. */
    private static final Duration TIMEOUT = Duration.ofSeconds(9);

    private static final Duration MIN_RELEASE_TIME = Duration.ofMillis(500);
    /** Unless other hooks are running, the JVM halts within this time. */
    private static final long HALT_MILLIS = 1000;

    private static final Thread HOOK = new Thread(ShutdownHook::run, "pharos-shutdown");
    private static final Set<Participant> PARTICIPANTS = ConcurrentHashMap.newKeySet();

    /** Its methods must not block. */
    public interface Participant {
        /** Stops taking work, and completes within a bounded time. */
        CompletableFuture<?> drain();

        /** Completes when no other process has to wait for this one any more. */
        default CompletableFuture<?> release() {
            return CompletableFuture.completedFuture(null);
        }

        /** Called if the JVM is still running afterwards, because the application has hooks of its own. */
        default void resume() {}
    }

    private ShutdownHook() {}

    /** The hook is installed only while it is needed, because it keeps the class loader in memory. */
    public static synchronized void add(Participant participant) {
        if (PARTICIPANTS.add(participant) && PARTICIPANTS.size() == 1) {
            unlessExiting(() -> Runtime.getRuntime().addShutdownHook(HOOK));
        }
    }

    public static synchronized void remove(Participant participant) {
        if (PARTICIPANTS.remove(participant) && PARTICIPANTS.isEmpty()) {
            unlessExiting(() -> Runtime.getRuntime().removeShutdownHook(HOOK));
        }
    }

    private static void unlessExiting(Runnable change) {
        try {
            change.run();
        } catch (IllegalStateException alreadyExiting) {
            // Hooks can no longer be changed.
        }
    }

    private static void run() {
        long start = System.nanoTime();
        all(Participant::drain).join();
        CompletableFuture<?> released = all(Participant::release);
        Futures.awaitCompletion(
                released, Collections.max(List.of(MIN_RELEASE_TIME, TIMEOUT.minusNanos(System.nanoTime() - start))));
        if (!released.isDone()) {
            // The hooks of the logging libraries have already closed their files.
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8)
                    .println("pharos: the JVM is exiting although work under a lock, a leadership or a queue"
                            + " item has not ended; others take over when the lease expires");
        }
        CompletableFuture.delayedExecutor(HALT_MILLIS, TimeUnit.MILLISECONDS)
                .execute(() -> PARTICIPANTS.forEach(Participant::resume));
    }

    private static CompletableFuture<?> all(Function<Participant, CompletableFuture<?>> step) {
        return CompletableFuture.allOf(PARTICIPANTS.stream().map(step).toArray(CompletableFuture<?>[]::new))
                .exceptionally(endsWithTheLease -> null);
    }
}
