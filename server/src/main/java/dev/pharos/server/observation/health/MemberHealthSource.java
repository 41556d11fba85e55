package dev.pharos.server.observation.health;

import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of a member, for the health pages. Called on event loops, so no method may block. Thread-safe.
 *
 * <p>A failed read completes with the exception that a client would get; the page shows the description of its status,
 * or else its message. Every read must complete, if necessary by its own timeout.
 */
public interface MemberHealthSource {
    boolean hasLeader();

    boolean isLearner();

    /** The names of all raised alarms in the cluster, such as {@code NOSPACE}. */
    Set<String> alarms();

    /** A linearizable read of any key, which needs the leader. */
    CompletionStage<?> linearizableRead();

    /** A serializable read of any key, from this member alone. */
    CompletionStage<?> serializableRead();

    String serverVersion();

    /** The cluster version, or {@code not_decided} before the members have agreed on one. */
    String clusterVersion();

    /** The storage version, or {@code unknown}. */
    String storageVersion();

    /** Converts the failures of health reads to the texts that clients see. */
    final class HealthCheckErrors {
        private HealthCheckErrors() {}

        /** Runs a read and returns the text of its error, or nothing if it succeeds. */
        static CompletionStage<Optional<String>> of(Supplier<? extends CompletionStage<?>> read) {
            try {
                return read.get()
                        .handle((any, failure) -> Optional.ofNullable(failure).map(HealthCheckErrors::text));
            } catch (RuntimeException rejected) {
                return CompletableFuture.completedFuture(Optional.of(text(rejected)));
            }
        }

        private static String text(Throwable failure) {
            Throwable cause = failure;
            while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                    && cause.getCause() != null) {
                cause = cause.getCause();
            }
            @Nullable String described = null;
            if (cause instanceof StatusRuntimeException status) {
                described = status.getStatus().getDescription();
            } else if (cause instanceof StatusException status) {
                described = status.getStatus().getDescription();
            }
            if (described != null) {
                return described;
            }
            String message = cause.getMessage();
            return message == null ? cause.getClass().getSimpleName() : message;
        }
    }
}
