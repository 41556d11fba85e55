package dev.pharos.testkit.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Splits a history by key. Operations and events are distributed in their order, so that nothing needs to be sorted.
 */
final class HistorySplit<I, O> {
    private final OperationHistory<I, O> whole;
    private final int[] partOf;
    private final int[] positionInPart;
    private final List<List<RecordedOperation<I, O>>> operations = new ArrayList<>();

    HistorySplit(OperationHistory<I, O> whole, Function<? super RecordedOperation<I, O>, ?> key) {
        this.whole = whole;
        this.partOf = new int[whole.operations().size()];
        this.positionInPart = new int[partOf.length];
        Map<Object, Integer> parts = new HashMap<>();
        for (int position = 0; position < partOf.length; position++) {
            RecordedOperation<I, O> operation = whole.operations().get(position);
            int part = parts.computeIfAbsent(key.apply(operation), ignored -> addPart());
            partOf[position] = part;
            positionInPart[position] = operations.get(part).size();
            operations.get(part).add(operation);
        }
    }

    private int addPart() {
        operations.add(new ArrayList<>());
        return operations.size() - 1;
    }

    List<OperationHistory<I, O>> parts() {
        int[][] events = new int[operations.size()][];
        int[] eventCounts = new int[events.length];
        for (int part = 0; part < events.length; part++) {
            events[part] = new int[2 * operations.get(part).size()];
        }
        for (int event = 0; event < whole.eventCount(); event++) {
            int position = whole.positionAt(event);
            int part = partOf[position];
            int inPart = positionInPart[position];
            events[part][eventCounts[part]++] =
                    whole.isReturn(event) ? OperationHistory.returnOf(inPart) : OperationHistory.invocationOf(inPart);
        }
        List<OperationHistory<I, O>> histories = new ArrayList<>(events.length);
        for (int part = 0; part < events.length; part++) {
            histories.add(new OperationHistory<>(operations.get(part), Arrays.copyOf(events[part], eventCounts[part])));
        }
        return histories;
    }
}
