package dev.pharos.testkit.linearizability;

import dev.pharos.testkit.history.OperationHistory;
import dev.pharos.testkit.history.RecordedOperation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * One part of a history in the form that the search needs. Completed operations are numbered from 0 in order of
 * invocation, followed by the unknown operations that are relevant. The invocations and returns of completed operations
 * are nodes, numbered from 1 in order of time.
 */
final class PartLayout<I, O> {
    static final int NONE = -1;

    private final List<RecordedOperation<I, O>> completed = new ArrayList<>();
    private final List<RecordedOperation<I, O>> unknown = new ArrayList<>();
    private final int[] operationAt;
    private final int[] callNode;
    private final int[] returnNode;

    /** For each completed operation, the last completed one that was invoked before it returned. */
    private final int[] lastOverlapping;

    /** For each unknown operation, the first node after its invocation. */
    private final int[] nodeAfterUnknown;

    /** For each unknown operation, the previous one with an equal input, or {@link #NONE}. */
    private final int[] twin;

    private final boolean[] readOnly;

    PartLayout(SequentialModel<?, I, O> model, OperationHistory<I, O> part) {
        Predicate<I> unobservable = unobservable(model, part);
        int size = part.operations().size();
        int[] numberOf = new int[size];
        operationAt = new int[2 * size + 1];
        callNode = new int[size];
        returnNode = new int[size];
        lastOverlapping = new int[size];
        nodeAfterUnknown = new int[size];
        int node = 1;
        for (int event = 0; event < part.eventCount(); event++) {
            int position = part.positionAt(event);
            RecordedOperation<I, O> operation = part.operations().get(position);
            if (part.isReturn(event)) {
                addReturn(node++, numberOf[position]);
            } else if (!operation.isUnknown()) {
                numberOf[position] = addCall(node++, operation);
            } else if (!unobservable.test(operation.input())) {
                nodeAfterUnknown[unknown.size()] = node;
                unknown.add(operation);
            }
        }
        twin = twins(unknown);
        readOnly = new boolean[completed.size()];
        for (int number = 0; number < readOnly.length; number++) {
            RecordedOperation<I, O> operation = completed.get(number);
            readOnly[number] =
                    model.isReadOnly(operation.input(), operation.output().orElseThrow());
        }
    }

    private static <I, O> Predicate<I> unobservable(SequentialModel<?, I, O> model, OperationHistory<I, O> part) {
        boolean hasUnknown = part.operations().stream().anyMatch(RecordedOperation::isUnknown);
        return hasUnknown ? model.unobservableIn(part) : input -> false;
    }

    private int addCall(int node, RecordedOperation<I, O> operation) {
        int number = completed.size();
        completed.add(operation);
        operationAt[node] = number;
        callNode[number] = node;
        return number;
    }

    private void addReturn(int node, int number) {
        operationAt[node] = number;
        returnNode[number] = node;
        lastOverlapping[number] = completed.size() - 1;
    }

    private static <I, O> int[] twins(List<RecordedOperation<I, O>> unknown) {
        int[] twins = new int[unknown.size()];
        Arrays.fill(twins, NONE);
        Map<I, Integer> latest = new HashMap<>();
        for (int index = 0; index < twins.length; index++) {
            Integer earlier = latest.put(unknown.get(index).input(), index);
            if (earlier != null) {
                twins[index] = earlier;
            }
        }
        return twins;
    }

    int completedCount() {
        return completed.size();
    }

    int unknownCount() {
        return unknown.size();
    }

    boolean isUnknown(int operation) {
        return operation >= completed.size();
    }

    RecordedOperation<I, O> operation(int operation) {
        return isUnknown(operation) ? unknown.get(operation - completed.size()) : completed.get(operation);
    }

    int operationAt(int node) {
        return operationAt[node];
    }

    boolean isReturn(int node) {
        return returnNode[operationAt[node]] == node;
    }

    boolean isReadOnly(int completedOperation) {
        return readOnly[completedOperation];
    }

    int callNode(int operation) {
        return callNode[operation];
    }

    int returnNode(int operation) {
        return returnNode[operation];
    }

    int lastOverlapping(int operation) {
        return lastOverlapping[operation];
    }

    int nodeAfterUnknown(int unknownIndex) {
        return nodeAfterUnknown[unknownIndex];
    }

    int twin(int unknownIndex) {
        return twin[unknownIndex];
    }
}
