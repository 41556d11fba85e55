package dev.pharos.testkit.linearizability;

import static dev.pharos.testkit.linearizability.PartLayout.NONE;

/**
 * The operations that have been placed, and the candidates for the next step. Completed operations alone determine
 * which ones are candidates, and they are tried before unknown ones. A configuration with fewer unknown operations is
 * therefore tried before one with more.
 */
final class Frontier {
    private final PartLayout<?, ?> layout;
    private final PendingList pending;
    private final LinearizedSet placed;
    private int completedPlaced;

    Frontier(PartLayout<?, ?> layout) {
        this.layout = layout;
        this.pending = new PendingList(layout);
        this.placed = new LinearizedSet(layout.completedCount(), layout.unknownCount());
    }

    /** Whether all completed operations are placed, which ends the search. Unknown operations need not be placed. */
    boolean isComplete() {
        return pending.isEmpty();
    }

    int completedPlaced() {
        return completedPlaced;
    }

    LinearizedSet placed() {
        return placed;
    }

    /** The pending operation that was invoked first. */
    int firstPending() {
        return pending.first();
    }

    /**
     * The pending operation that returns first. It must be placed before any operation that was invoked after its
     * return.
     */
    int firstToReturn() {
        return layout.operationAt(pending.firstReturn());
    }

    void place(int operation) {
        placed.flip(operation);
        if (!layout.isUnknown(operation)) {
            pending.remove(operation);
            completedPlaced++;
        }
    }

    /** Undoes the latest placement that is still in effect. */
    void takeBack(int operation) {
        placed.flip(operation);
        if (!layout.isUnknown(operation)) {
            pending.restore(operation);
            completedPlaced--;
        }
    }

    int firstReader() {
        int first = pending.first();
        return layout.isReadOnly(first) ? first : readerAfter(first);
    }

    int readerAfter(int completed) {
        return pendingAfter(completed, true);
    }

    /** The first candidate that is not read-only. */
    int firstCandidate() {
        int first = pending.first();
        return layout.isReadOnly(first) ? candidateAfter(first) : first;
    }

    int candidateAfter(int operation) {
        if (layout.isUnknown(operation)) {
            return unknownFrom(operation - layout.completedCount() + 1);
        }
        int completed = pendingAfter(operation, false);
        return completed == NONE ? unknownFrom(0) : completed;
    }

    private int pendingAfter(int completed, boolean readOnly) {
        int operation = pending.after(completed);
        while (operation != NONE && layout.isReadOnly(operation) != readOnly) {
            operation = pending.after(operation);
        }
        return operation;
    }

    private int unknownFrom(int from) {
        int firstReturn = pending.firstReturn();
        for (int index = from; index < layout.unknownCount(); index++) {
            if (layout.nodeAfterUnknown(index) > firstReturn) {
                return NONE;
            }
            int twin = layout.twin(index);
            if (!placed.hasUnknown(index) && (twin == NONE || placed.hasUnknown(twin))) {
                return layout.completedCount() + index;
            }
        }
        return NONE;
    }
}
