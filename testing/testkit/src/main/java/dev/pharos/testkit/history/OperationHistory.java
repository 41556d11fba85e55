package dev.pharos.testkit.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * A history of concurrent operations, with the total order of their invocations and returns. Immutable.
 *
 * <p>This order is more precise than the timestamps: events of the same tick keep the order in which a recorder saw
 * them. Where only timestamps are known ({@link #of}, {@link #merge}), an operation that returns at the moment when
 * another one is invoked counts as concurrent with it. This can hide a violation but never reports a false one.
 */
public final class OperationHistory<I, O> {
    /** In order of invocation. */
    private final List<RecordedOperation<I, O>> operations;

    /**
     * The events in order of time: twice the position of the operation, plus one for its return. An operation with an
     * unknown outcome has no return.
     */
    private final int[] events;

    OperationHistory(List<RecordedOperation<I, O>> operations, int[] events) {
        this.operations = List.copyOf(operations);
        this.events = events;
    }

    public static <I, O> OperationHistory<I, O> of(Collection<RecordedOperation<I, O>> operations) {
        List<RecordedOperation<I, O>> invoked = new ArrayList<>(operations);
        invoked.sort(Comparator.comparingLong(RecordedOperation::invokedAt));
        List<Integer> returned = positionsInOrderOfReturn(invoked);
        int[] events = new int[invoked.size() + returned.size()];
        int invocation = 0;
        int next = 0;
        for (int position : returned) {
            long returnedAt = invoked.get(position).returnedAt();
            while (invocation < invoked.size() && invoked.get(invocation).invokedAt() <= returnedAt) {
                events[next++] = invocationOf(invocation++);
            }
            events[next++] = returnOf(position);
        }
        while (invocation < invoked.size()) {
            events[next++] = invocationOf(invocation++);
        }
        return new OperationHistory<>(invoked, events);
    }

    private static <I, O> List<Integer> positionsInOrderOfReturn(List<RecordedOperation<I, O>> operations) {
        List<Integer> positions = new ArrayList<>();
        for (int position = 0; position < operations.size(); position++) {
            if (!operations.get(position).isUnknown()) {
                positions.add(position);
            }
        }
        positions.sort(
                Comparator.comparingLong(position -> operations.get(position).returnedAt()));
        return positions;
    }

    /** Merges the histories of several recorders. Their timestamps must come from the same clock. */
    public static <I, O> OperationHistory<I, O> merge(Collection<OperationHistory<I, O>> histories) {
        List<RecordedOperation<I, O>> all = new ArrayList<>();
        histories.forEach(history -> all.addAll(history.operations));
        return of(all);
    }

    /** The operations in order of invocation. */
    public List<RecordedOperation<I, O>> operations() {
        return operations;
    }

    /** The number of invocations and returns together. */
    public int eventCount() {
        return events.length;
    }

    /** The position in {@link #operations} of the operation that the event belongs to. */
    public int positionAt(int event) {
        return positionOf(events[event]);
    }

    public boolean isReturn(int event) {
        return (events[event] & 1) != 0;
    }

    /**
     * Splits the history into one for each distinct key, in order of first appearance. Each keeps the order of this
     * one.
     */
    public List<OperationHistory<I, O>> splitBy(Function<? super RecordedOperation<I, O>, ?> key) {
        return new HistorySplit<>(this, key).parts();
    }

    static int invocationOf(int position) {
        return position << 1;
    }

    static int returnOf(int position) {
        return position << 1 | 1;
    }

    static int positionOf(int event) {
        return event >>> 1;
    }

    /** The same event for an operation that has moved to another position. */
    static int renumbered(int event, int position) {
        return position << 1 | (event & 1);
    }
}
