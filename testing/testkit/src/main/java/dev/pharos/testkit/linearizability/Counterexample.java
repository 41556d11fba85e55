package dev.pharos.testkit.linearizability;

import dev.pharos.testkit.history.OperationHistory;
import dev.pharos.testkit.history.RecordedOperation;
import java.util.ArrayList;
import java.util.List;

/**
 * Explains why a part of a history is not linearizable. It contains the longest prefix of a valid order that the search
 * found, and an operation that can't follow it, although it must be placed before it returns.
 */
public record Counterexample<I, O>(
        int partIndex,
        OperationHistory<I, O> part,
        List<LinearizedOperation<I, O>> prefix,
        RecordedOperation<I, O> blocked) {
    private static final int SHOWN = 8;

    /**
     * A report for people: the end of the prefix with its states, the blocked operation, and a timeline of both with
     * the operations around them.
     */
    public String describe() {
        List<LinearizedOperation<I, O>> shown = prefix.subList(Math.max(0, prefix.size() - SHOWN), prefix.size());
        StringBuilder text = new StringBuilder("not linearizable: part " + (partIndex + 1) + ", "
                + part.operations().size() + " operations, of which " + prefix.size() + " could be placed in order\n");
        if (shown.size() < prefix.size()) {
            text.append("  ...\n");
        }
        for (LinearizedOperation<I, O> linearizedOperation : shown) {
            text.append("  ").append(linearizedOperation.operation());
            text.append("   leaves ").append(linearizedOperation.stateAfter()).append('\n');
        }
        text.append("no place for\n  ").append(blocked).append('\n');
        return text.append("in time\n")
                .append(Timeline.draw(neighbourhood(shown)))
                .toString();
    }

    private List<RecordedOperation<I, O>> neighbourhood(List<LinearizedOperation<I, O>> shown) {
        List<RecordedOperation<I, O>> neighbours = new ArrayList<>();
        shown.forEach(linearizedOperation -> neighbours.add(linearizedOperation.operation()));
        for (RecordedOperation<I, O> operation : part.operations()) {
            boolean overlapsBlocked =
                    operation.invokedAt() <= blocked.returnedAt() && operation.returnedAt() >= blocked.invokedAt();
            if (overlapsBlocked && neighbours.size() < 2 * SHOWN && !neighbours.contains(operation)) {
                neighbours.add(operation);
            }
        }
        if (!neighbours.contains(blocked)) {
            neighbours.add(blocked);
        }
        return neighbours;
    }
}
