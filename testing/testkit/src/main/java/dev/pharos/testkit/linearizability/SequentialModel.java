package dev.pharos.testkit.linearizability;

import dev.pharos.testkit.history.OperationHistory;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The sequential specification of an object, which a linearizability check compares a history with. States and inputs
 * are immutable and are compared by {@code equals}. All methods are deterministic.
 */
public interface SequentialModel<S, I, O> {
    S initial();

    /**
     * All states that are possible after the object executed {@code input} in {@code state} and returned
     * {@code output}. Empty if the object can't return this output.
     */
    List<S> step(S state, I input, O output);

    /** All states that are possible after the object executed {@code input} in {@code state}, with any output. */
    List<S> stepUnknown(S state, I input);

    /** Whether an operation with this output never changes the state. */
    default boolean isReadOnly(I input, O output) {
        return false;
    }

    /**
     * Returns a predicate for the inputs whose effect no operation of {@code part} can have observed. The search
     * ignores operations with an unknown outcome that have such an input.
     *
     * <p>This is correct for objects whose operations either observe the current value or overwrite it without
     * observing it. Assume that a valid order contains an unknown operation that writes a value which no output shows
     * and no condition expects. No operation observes the value before the next write, so the order stays valid without
     * the unknown operation. If a test writes the same value several times, fewer operations can be ignored. Tests
     * should therefore write unique values.
     */
    default Predicate<I> unobservableIn(OperationHistory<I, O> part) {
        return input -> false;
    }

    /**
     * The parts of the state that an operation with this output must have observed. Together with {@link #brought} and
     * {@link #replaced}, they let the search detect early that an operation can't be placed any more. Parts are
     * compared by {@code equals}.
     */
    default List<?> found(I input, O output) {
        return List.of();
    }

    /**
     * The part of the state that the operation may write. Parts that are not in the initial state may come only from
     * operations that declare them here.
     */
    default Optional<?> brought(I input) {
        return Optional.empty();
    }

    /** The part of the given state that {@link #brought} overwrites. */
    default Optional<?> replaced(S state, I input) {
        return Optional.empty();
    }

    /**
     * Splits a history into independent parts. The history must be linearizable exactly when every part is, each from
     * the initial state.
     */
    default List<OperationHistory<I, O>> partition(OperationHistory<I, O> history) {
        return List.of(history);
    }
}
