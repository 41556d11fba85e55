package dev.pharos.wire.internal;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.GenericFutureListener;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.channels.NotYetConnectedException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Logs the failures of futures that no caller waits for. A future captures the exception of its callback, so a bug in
 * the callback of an ignored future would otherwise leave no trace.
 *
 * <p>An exception of a callback or a periodic task is logged as a warning. So is a detached future that fails with an
 * error or an unchecked exception of the JDK, which indicates a bug. Failures that are part of normal operation, such
 * as a rejected call, a closed connection or a shutdown, are logged at the level DEBUG.
 */
public final class DetachedFutures {
    private static final System.Logger LOG = System.getLogger(DetachedFutures.class.getName());
    private static final GenericFutureListener<Future<Object>> LISTENER = done -> log(done.cause());

    private DetachedFutures() {}

    /**
     * Logs the failure of a {@link CompletableFuture} or of one of Netty's futures. The futures of the JDK's executors
     * have no listeners, so use {@link #repeat} for their periodic tasks.
     */
    public static void detach(java.util.concurrent.Future<?> future) {
        if (future instanceof CompletableFuture<?> stage) {
            if (!stage.isDone() || stage.isCompletedExceptionally()) {
                CompletableFuture<?> unused = stage.whenComplete((result, failure) -> log(failure));
            }
        } else if (future instanceof Future<?> task) {
            if (task.isDone()) {
                log(task.cause());
            } else if (!(task instanceof ChannelFuture write && write.isVoid())) {
                task.addListener(LISTENER);
            }
        }
    }

    /** Like {@code whenComplete} at the end of a chain. Logs only the exceptions that the callback itself throws. */
    public static <T> void whenDone(CompletionStage<T> stage, BiConsumer<? super T, ? super Throwable> callback) {
        CompletionStage<T> unused =
                stage.whenComplete((result, failure) -> runAndLog(() -> callback.accept(result, failure)));
    }

    /** Like {@link #whenDone(CompletionStage, BiConsumer)}, with the callback on an executor. */
    public static <T> void whenDone(
            CompletionStage<T> stage, BiConsumer<? super T, ? super Throwable> callback, Executor executor) {
        CompletionStage<T> unused = stage.whenCompleteAsync(
                (result, failure) -> runAndLog(() -> callback.accept(result, failure)), executor);
    }

    /**
     * Runs a task with a fixed delay until the result is cancelled or the executor is shut down. An exception is
     * logged, and does not cancel the later runs, as it silently would with {@code scheduleWithFixedDelay}.
     */
    @CanIgnoreReturnValue
    public static ScheduledFuture<?> repeat(
            ScheduledExecutorService timer, Runnable task, long first, long delay, TimeUnit unit) {
        return timer.scheduleWithFixedDelay(() -> runAndLog(task), first, delay, unit);
    }

    private static void runAndLog(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error thrown) {
            log(thrown, !isShutdown(thrown));
        }
    }

    private static void log(@Nullable Throwable failure) {
        if (failure != null) {
            Throwable cause = CompletionCause.of(failure);
            boolean isBug = cause instanceof Error
                    || (cause instanceof RuntimeException
                            && cause.getClass().getName().startsWith("java.")
                            && !isIoFailure(cause));
            log(failure, isBug && !isShutdown(cause));
        }
    }

    private static void log(Throwable failure, boolean isUnexpected) {
        LOG.log(isUnexpected ? Level.WARNING : Level.DEBUG, "a background task failed", failure);
    }

    /** Netty reports the shutdown of a socket that the other side has reset as "not yet connected". */
    private static boolean isIoFailure(Throwable failure) {
        return failure instanceof UncheckedIOException || failure instanceof NotYetConnectedException;
    }

    private static boolean isShutdown(Throwable failure) {
        return failure instanceof CancellationException || failure instanceof RejectedExecutionException;
    }
}
