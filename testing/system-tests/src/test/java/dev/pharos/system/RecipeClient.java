package dev.pharos.system;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.recipes.atomic.DistributedAtomicLong;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.lock.LockLostException;
import dev.pharos.recipes.lock.LockNotAcquiredException;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * An application that contends for a lock and increments a counter until its standard input is closed. It records its
 * operations in the format of {@code pharos-judge}. On Linux, {@link System#nanoTime} is the same in all processes.
 *
 * <p>The arguments are the history file and the pause between operations in milliseconds. This file also runs from
 * source with the libraries of the previous release, so it uses no other class of this module.
 */
public final class RecipeClient {
    private static final long NEVER = -1;

    /** All clients move to a new lock and counter after this time, so that each history is short enough to check. */
    private static final long EPOCH_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Client client = Client.builder().environment(System.getenv()).build();
    private final Session session = Session.openRecovering(client, Duration.ofSeconds(5));
    private final String prefix =
            client.application().map(name -> "apps/" + name + "/").orElse("");
    private final PrintWriter history;
    private final long pauseNanos;
    private volatile boolean isStopping;

    private RecipeClient(PrintWriter history, long pauseNanos) {
        this.history = history;
        this.pauseNanos = pauseNanos;
    }

    public static void main(String[] args) throws Exception {
        try (PrintWriter history = new PrintWriter(args[0], StandardCharsets.UTF_8)) {
            new RecipeClient(history, TimeUnit.MILLISECONDS.toNanos(Long.parseLong(args[1]))).run();
        }
    }

    private void run() throws Exception {
        long firstEpoch = epoch();
        ExecutorService threads = Executors.newCachedThreadPool();
        try (client;
                session) {
            List<Future<?>> loops = List.of(
                    threads.submit(() -> repeat(this::holdLock)), threads.submit(() -> repeat(this::addToCounter)));
            awaitEndOfInput();
            isStopping = true;
            for (Future<?> loop : loops) {
                loop.get();
            }
            // The final reads show whether acknowledged writes were lost.
            for (long epoch = firstEpoch; epoch <= epoch(); epoch++) {
                readValue("locks/" + epoch);
                long call = System.nanoTime();
                String counter = "counters/" + epoch;
                record(
                        counter,
                        "count",
                        DistributedAtomicLong.of(client, prefix + counter).get(),
                        call,
                        System.nanoTime());
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static void awaitEndOfInput() throws IOException {
        System.in.readAllBytes();
    }

    private static long epoch() {
        return System.nanoTime() / EPOCH_NANOS;
    }

    /** An exception that the API does not announce ends the application with an error. */
    private Void repeat(Callable<?> operation) throws Exception {
        while (!isStopping) {
            try {
                operation.call();
            } catch (CallFailedException | SessionLostException | LockLostException | LockNotAcquiredException e) {
                System.out.println(e);
            }
            LockSupport.parkNanos(pauseNanos);
        }
        return null;
    }

    private Void holdLock() throws InterruptedException {
        String lock = "locks/" + epoch();
        long call = System.nanoTime();
        Optional<LockHandle> acquired =
                DistributedLock.of(session, prefix + lock).tryAcquire(Duration.ofSeconds(10));
        if (acquired.isEmpty()) {
            return null;
        }
        LockHandle handle = acquired.get();
        record(lock, "acquire", handle.fencingToken(), call, System.nanoTime());
        // The lock is released at some time after the last moment at which the handle claimed to be held.
        long lastHeld = call;
        long validUntil = call;
        try (handle) {
            readValue(lock);
            long now = System.nanoTime();
            long remaining = handle.remaining().toNanos();
            if (remaining > 0) {
                lastHeld = now;
                validUntil = now + remaining;
            }
            writeValue(lock, handle);
        } finally {
            // Once the lease may have expired, close() can return before the cluster has released the lock.
            long closed = System.nanoTime();
            record(lock, "release", handle.fencingToken(), lastHeld, closed < validUntil ? closed : NEVER);
        }
        return null;
    }

    private void readValue(String lock) {
        long call = System.nanoTime();
        long value = client.kv()
                .get(prefix + "values/" + lock)
                .map(stored -> Long.parseLong(stored.value().toUtf8()))
                .orElse(0L);
        record(lock, "read", value, call, System.nanoTime());
    }

    private void writeValue(String lock, LockHandle handle) {
        Txn txn = Txn.of(Put.of(prefix + "values/" + lock, Long.toString(handle.fencingToken())));
        long call = System.nanoTime();
        try {
            if (ThreadLocalRandom.current().nextBoolean()) {
                handle.commit(txn);
            } else {
                handle.commitAndRelease(txn);
            }
            record(lock, "write", handle.fencingToken(), call, System.nanoTime());
        } catch (CallOutcomeUnknownException unknown) {
            record(lock, "maybe-write", handle.fencingToken(), call, NEVER);
        }
    }

    private Void addToCounter() {
        String counter = "counters/" + epoch();
        long call = System.nanoTime();
        try {
            record(
                    counter,
                    "add",
                    DistributedAtomicLong.of(client, prefix + counter).increment(),
                    call,
                    System.nanoTime());
        } catch (CallOutcomeUnknownException unknown) {
            record(counter, "maybe-add", 0, call, call);
        }
        return null;
    }

    private synchronized void record(String object, String kind, long number, long call, long response) {
        history.println(object + " " + kind + " " + number + " " + call + " " + response);
        history.flush();
    }
}
