package dev.pharos.testkit.linearizability;

import static dev.pharos.testkit.linearizability.PartLayout.NONE;

import dev.pharos.testkit.history.RecordedOperation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Detects early that a pending operation can't be placed any more, because the state that it observed was overwritten
 * and no remaining operation can restore it. Otherwise, the search would notice this only at the return of that
 * operation, after it has tried every order of the operations in between.
 */
final class DeadEndDetector<S, I, O> {
    private final SequentialModel<S, I, O> model;
    private final PartLayout<I, O> layout;
    private final LinearizedSet placed;

    /** Everything that completed operations observed. */
    private final Map<Object, Shown> shown = new HashMap<>();

    /** For each operation, the part of the state that it may write, if another operation observed that part. */
    private final List<Optional<Shown>> brought = new ArrayList<>();

    /** A part of the state that operations observed, and the number of operations not yet placed that can write it. */
    private static final class Shown {
        private final List<Integer> finders = new ArrayList<>();
        private int bringers;
    }

    DeadEndDetector(SequentialModel<S, I, O> model, PartLayout<I, O> layout, LinearizedSet placed) {
        this.model = model;
        this.layout = layout;
        this.placed = placed;
        for (int number = 0; number < layout.completedCount(); number++) {
            RecordedOperation<I, O> operation = layout.operation(number);
            for (Object found :
                    model.found(operation.input(), operation.output().orElseThrow())) {
                shown.computeIfAbsent(found, first -> new Shown()).finders.add(number);
            }
        }
        for (int number = 0; number < layout.completedCount() + layout.unknownCount(); number++) {
            brought.add(model.brought(layout.operation(number).input()).map(shown::get));
            takeBack(number);
        }
    }

    void place(int operation) {
        brought.get(operation).ifPresent(one -> one.bringers--);
    }

    void takeBack(int operation) {
        brought.get(operation).ifPresent(one -> one.bringers++);
    }

    /**
     * An operation that can't be placed any more after the given one was placed in that state, or
     * {@link PartLayout#NONE}.
     */
    int tooLateAfter(int operation, S before) {
        I input = layout.operation(operation).input();
        Optional<?> replaced = model.replaced(before, input);
        if (replaced.isEmpty() || replaced.equals(model.brought(input))) {
            return NONE;
        }
        Shown gone = shown.get(replaced.get());
        if (gone == null || gone.bringers > 0) {
            return NONE;
        }
        return gone.finders.stream()
                .filter(finder -> !placed.has(finder))
                .findFirst()
                .orElse(NONE);
    }
}
