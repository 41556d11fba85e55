package dev.pharos.testkit.history;

import java.util.Objects;
import java.util.Optional;

/**
 * One operation of one client in a history. The test chooses the unit of the timestamps, such as ticks or nanoseconds.
 *
 * <p>An operation without an output has an unknown outcome: it may take effect at any moment after its invocation, or
 * never. Its return time is therefore {@link #NEVER}.
 */
public record RecordedOperation<I, O>(int client, I input, long invokedAt, long returnedAt, Optional<O> output) {
    public static final long NEVER = Long.MAX_VALUE;

    public RecordedOperation {
        Objects.requireNonNull(input, "input");
        if (returnedAt < invokedAt) {
            throw new IllegalArgumentException("returned at " + returnedAt + " before invoked at " + invokedAt);
        }
        if (output.isPresent() == (returnedAt == NEVER)) {
            throw new IllegalArgumentException("an operation has an output exactly when it has returned");
        }
    }

    public static <I, O> RecordedOperation<I, O> completed(
            int client, I input, long invokedAt, long returnedAt, O output) {
        return new RecordedOperation<>(client, input, invokedAt, returnedAt, Optional.of(output));
    }

    public static <I, O> RecordedOperation<I, O> unknown(int client, I input, long invokedAt) {
        return new RecordedOperation<>(client, input, invokedAt, NEVER, Optional.empty());
    }

    public boolean isUnknown() {
        return output.isEmpty();
    }

    @Override
    public String toString() {
        String end = isUnknown() ? "?)" : returnedAt + "]";
        String answer = output.map(Object::toString).orElse("unknown");
        return "client " + client + " [" + invokedAt + ", " + end + " " + input + " -> " + answer;
    }
}
