package dev.pharos.client.internal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.ExponentialBackoff;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The one policy for the work that a client does in the background, such as watches, releases and queue workers. A task
 * retries until it is closed, whatever the error. It logs once when it starts failing and once when it recovers, and is
 * one of the client's {@link #problems} in between. Thread-safe.
 */
public final class BackgroundTasks {
    private static final System.Logger LOG = System.getLogger(BackgroundTasks.class.getName());
    private static final Duration FIRST_DELAY = Duration.ofMillis(50);
    /** A rejection lasts until an operator acts, whereas a cluster should be used as soon as it is back. */
    private static final Duration MAX_DELAY = Duration.ofSeconds(4);

    private static final long MAX_TRANSIENT_DELAY_MILLIS = 1000;
    /** Transient failures that end sooner are routine, such as those of a leader election. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** One wrong password can make thousands of tasks fail. */
    private static final int MAX_REPORTED = 50;

    private final Map<Task, String> problems = new ConcurrentHashMap<>();
    private final CallbackDispatcher dispatcher;

    public BackgroundTasks(CallbackDispatcher dispatcher) {
        this.dispatcher = dispatcher;
    }

    /**
     * Creates a task.
     *
     * @param description the subject of messages, such as "the watch on jobs/"
     */
    public Task newTask(Supplier<String> description) {
        return new Task(description);
    }

    /** Describes the tasks that are failing, except for rejections that the caller reports in its own way. */
    public List<String> problems(Predicate<CallFailedException> isOmitted) {
        return problems.entrySet().stream()
                .filter(problem ->
                        problem.getKey().rejection().filter(isOmitted).isEmpty())
                .map(Map.Entry::getValue)
                .distinct()
                .sorted()
                .limit(MAX_REPORTED)
                .toList();
    }

    /** The state of one piece of work. Its owner makes the attempts, and reports their outcomes. */
    public final class Task implements AutoCloseable {
        private final Supplier<String> description;

        @GuardedBy("this")
        private final ExponentialBackoff backoff = new ExponentialBackoff(FIRST_DELAY, MAX_DELAY);

        @GuardedBy("this")
        private @Nullable Throwable failure;

        @GuardedBy("this")
        private long failingSince;

        @GuardedBy("this")
        private boolean isLogged;

        @GuardedBy("this")
        private boolean isClosed;

        private Task(Supplier<String> description) {
            this.description = description;
        }

        /**
         * Records a failed attempt, and returns a future that completes on a callback thread when the next one is due.
         */
        public synchronized CompletableFuture<Void> retryAfter(Throwable thrown) {
            failed(thrown);
            ThreadLocalRandom random = ThreadLocalRandom.current();
            long millis = backoff.nextMillisWithJitter(random);
            if (isTransient(thrown) && millis > MAX_TRANSIENT_DELAY_MILLIS) {
                millis = random.nextLong(MAX_TRANSIENT_DELAY_MILLIS / 2, MAX_TRANSIENT_DELAY_MILLIS);
            }
            return dispatcher.dispatch(
                    new CompletableFuture<Void>().completeOnTimeout(null, millis, TimeUnit.MILLISECONDS));
        }

        @GuardedBy("this")
        private void failed(Throwable thrown) {
            Throwable cause = CompletionCause.of(thrown);
            if (isClosed || isClientClosed(cause)) {
                return;
            }
            failingSince = failure == null ? System.nanoTime() : failingSince;
            failure = cause;
            if (isTransient(cause) && System.nanoTime() - failingSince < PATIENCE_NANOS) {
                return;
            }
            String text = description.get() + " is failing and will be retried: "
                    + Objects.requireNonNullElse(cause.getMessage(), cause);
            problems.put(this, text);
            boolean isOfCall = cause instanceof CallFailedException;
            if (!isLogged && (!isOfCall || problems.size() <= MAX_REPORTED)) {
                isLogged = true;
                LOG.log(System.Logger.Level.WARNING, text, isOfCall ? null : cause);
            }
        }

        /** Records a successful attempt. */
        public synchronized void succeeded() {
            if (isLogged) {
                LOG.log(System.Logger.Level.INFO, "{0} has recovered", description.get());
            }
            reset();
        }

        /** Returns the reason if the servers have rejected the latest attempt. */
        public synchronized Optional<CallFailedException> rejection() {
            return failure instanceof CallFailedException call && call.isRejection()
                    ? Optional.of(call)
                    : Optional.empty();
        }

        @Override
        public synchronized void close() {
            isClosed = true;
            reset();
        }

        @GuardedBy("this")
        private void reset() {
            if (failure != null) {
                failure = null;
                isLogged = false;
                backoff.reset();
                problems.remove(this);
            }
        }
    }

    private static boolean isTransient(Throwable failure) {
        return CompletionCause.of(failure) instanceof CallFailedException call && call.isTransient();
    }

    /** Returns whether this is the only failure that ends a task. */
    public static boolean isClientClosed(Throwable failure) {
        return CompletionCause.of(failure) instanceof CallFailedException call && call.isClientClosed();
    }
}
