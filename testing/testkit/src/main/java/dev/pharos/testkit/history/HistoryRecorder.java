package dev.pharos.testkit.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the operations of clients in the order in which they are invoked and return.
 *
 * <p>Owned by the thread that calls {@link #invoke} first. Any thread may call {@link #history} once the owner has
 * finished. The timestamps come from the given clock, which must not run backwards.
 */
public final class HistoryRecorder<I, O> {
    private final LongSupplier clock;
    private final int maxOperations;
    private final List<PendingOperation<I, O>> invocations = new ArrayList<>();
    private int[] events = new int[64];
    private int eventCount;
    private @Nullable Thread owner;

    public HistoryRecorder(LongSupplier clock, int maxOperations) {
        this.clock = clock;
        this.maxOperations = maxOperations;
    }

    /** Whether the recorder has reached its limit, so that the next invocation would fail. */
    public boolean isFull() {
        return invocations.size() >= maxOperations;
    }

    /**
     * Records an invocation. Call it before the client sends the request.
     *
     * @throws IllegalStateException if the recorder is full, because an incomplete history proves nothing
     */
    public PendingOperation<I, O> invoke(int client, I input) {
        assertOwner();
        if (isFull()) {
            throw new IllegalStateException("the history is full at " + maxOperations + " operations");
        }
        PendingOperation<I, O> operation = new PendingOperation<>(
                this, invocations.size(), RecordedOperation.unknown(client, input, clock.getAsLong()));
        invocations.add(operation);
        addEvent(OperationHistory.invocationOf(operation.position()));
        return operation;
    }

    /** The history so far. Operations that have not returned yet have an unknown outcome. */
    public OperationHistory<I, O> history() {
        int[] newPositions = new int[invocations.size()];
        List<RecordedOperation<I, O>> operations = new ArrayList<>(newPositions.length);
        for (PendingOperation<I, O> operation : invocations) {
            newPositions[operation.position()] = operations.size();
            if (!operation.hasFailed()) {
                operations.add(operation.operation());
            }
        }
        return new OperationHistory<>(operations, eventsOfExecuted(newPositions));
    }

    private int[] eventsOfExecuted(int[] newPositions) {
        int[] kept = new int[eventCount];
        int count = 0;
        for (int event = 0; event < eventCount; event++) {
            int position = OperationHistory.positionOf(events[event]);
            if (!invocations.get(position).hasFailed()) {
                kept[count++] = OperationHistory.renumbered(events[event], newPositions[position]);
            }
        }
        return Arrays.copyOf(kept, count);
    }

    long returned(PendingOperation<I, O> operation) {
        assertOwner();
        addEvent(OperationHistory.returnOf(operation.position()));
        return clock.getAsLong();
    }

    private void addEvent(int event) {
        if (eventCount == events.length) {
            events = Arrays.copyOf(events, 2 * eventCount);
        }
        events[eventCount++] = event;
    }

    void assertOwner() {
        Thread current = Thread.currentThread();
        if (owner == null) {
            owner = current;
        }
        if (owner != current) {
            throw new IllegalStateException("recorder of " + owner + " used by " + current);
        }
    }
}
