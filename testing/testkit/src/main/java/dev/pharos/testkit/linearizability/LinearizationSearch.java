package dev.pharos.testkit.linearizability;

import static dev.pharos.testkit.linearizability.PartLayout.NONE;

import dev.pharos.testkit.history.RecordedOperation;
import java.util.List;

/**
 * Searches for a valid order of the operations in one part, depth-first and without recursion. The package description
 * explains which steps are skipped and why.
 */
final class LinearizationSearch<S, I, O> {
    enum Outcome {
        FOUND,
        EXHAUSTED,
        OUT_OF_BUDGET
    }

    private final SequentialModel<S, I, O> model;
    private final PartLayout<I, O> layout;
    private final SearchMeter meter;
    private final Frontier frontier;
    private final SearchPath<S> path;
    private final FailedConfigurations<S> failed;
    private final DeadEndDetector<S, I, O> detector;
    private int maxCompletedPlaced = NONE;
    private int blocked = NONE;

    /**
     * An operation that can't be placed any more after the current steps, or {@link PartLayout#NONE} if none is known.
     */
    private int tooLate = NONE;

    LinearizationSearch(SequentialModel<S, I, O> model, PartLayout<I, O> layout, SearchMeter meter) {
        this.model = model;
        this.layout = layout;
        this.meter = meter;
        this.frontier = new Frontier(layout);
        this.path = new SearchPath<>(model.initial());
        this.failed = new FailedConfigurations<>(layout, frontier.placed());
        this.detector = new DeadEndDetector<>(model, layout, frontier.placed());
    }

    Outcome run() {
        while (!frontier.isComplete()) {
            if (!meter.spend()) {
                return Outcome.OUT_OF_BUDGET;
            }
            if (!advance() && !retreat()) {
                return Outcome.EXHAUSTED;
            }
        }
        return Outcome.FOUND;
    }

    private boolean advance() {
        tooLate = tooLateNow();
        if (tooLate != NONE) {
            return false;
        }
        if (placeReader()) {
            return true;
        }
        if (failed.contains(frontier.firstPending(), path.state())) {
            return false;
        }
        return placeFrom(frontier.firstCandidate()) || giveUp();
    }

    private int tooLateNow() {
        SearchStep<S> last = path.last();
        return last == null || last.forced() ? NONE : detector.tooLateAfter(last.operation(), path.stateBeforeLast());
    }

    /** Backtracks to the latest step that has an alternative, and takes that. Returns false if there is none. */
    private boolean retreat() {
        noteLongest();
        while (!path.isEmpty()) {
            SearchStep<S> last = path.pop();
            frontier.takeBack(last.operation());
            detector.takeBack(last.operation());
            if (!last.forced() && (placeAlternative(last) || giveUp())) {
                return true;
            }
        }
        return false;
    }

    private boolean placeAlternative(SearchStep<S> tried) {
        return placeChoice(tried.operation(), tried.successors(), tried.choice() + 1)
                || placeFrom(frontier.candidateAfter(tried.operation()));
    }

    private boolean giveUp() {
        failed.add(frontier.firstPending(), path.state());
        return false;
    }

    private boolean placeReader() {
        for (int operation = frontier.firstReader(); operation != NONE; operation = frontier.readerAfter(operation)) {
            List<S> successors = successors(path.state(), operation);
            if (!successors.isEmpty()) {
                place(new SearchStep<>(operation, successors, 0, true));
                return true;
            }
        }
        return false;
    }

    /** Takes the first worthwhile step, beginning with the given candidate. */
    private boolean placeFrom(int candidate) {
        for (int operation = candidate; operation != NONE; operation = frontier.candidateAfter(operation)) {
            if (placeChoice(operation, successors(path.state(), operation), 0)) {
                return true;
            }
        }
        return false;
    }

    private boolean placeChoice(int operation, List<S> successors, int from) {
        for (int choice = from; choice < successors.size(); choice++) {
            if (isWorthwhile(operation, successors.get(choice))) {
                place(new SearchStep<>(operation, successors, choice, false));
                return true;
            }
        }
        return false;
    }

    private void place(SearchStep<S> step) {
        frontier.place(step.operation());
        detector.place(step.operation());
        path.push(step);
    }

    /** Whether a valid order with the fewest unknown operations may need this step. */
    private boolean isWorthwhile(int operation, S next) {
        boolean unknown = layout.isUnknown(operation);
        if (unknown && next.equals(path.state())) {
            return false;
        }
        SearchStep<S> last = path.last();
        if (last == null || !layout.isUnknown(last.operation())) {
            return true;
        }
        for (S withoutLast : successors(path.stateBeforeLast(), operation)) {
            boolean lastWasInVain = withoutLast.equals(next);
            boolean lastCanWait =
                    !unknown && successors(withoutLast, last.operation()).contains(next);
            if (lastWasInVain || lastCanWait) {
                return false;
            }
        }
        return true;
    }

    private List<S> successors(S state, int number) {
        RecordedOperation<I, O> operation = layout.operation(number);
        return operation.isUnknown()
                ? model.stepUnknown(state, operation.input())
                : model.step(state, operation.input(), operation.output().orElseThrow());
    }

    private void noteLongest() {
        if (frontier.completedPlaced() > maxCompletedPlaced) {
            maxCompletedPlaced = frontier.completedPlaced();
            blocked = tooLate == NONE ? frontier.firstToReturn() : tooLate;
            path.keepAsLongest();
        }
    }

    /**
     * After {@link Outcome#FOUND}: the operations in a valid order. Unknown ones appear only where they were needed.
     */
    List<RecordedOperation<I, O>> order() {
        return path.moves().stream()
                .map(step -> layout.operation(step.operation()))
                .toList();
    }

    /**
     * After {@link Outcome#EXHAUSTED}: the longest sequence of operations that could be placed, with the state after
     * each.
     */
    List<LinearizedOperation<I, O>> longestPrefix() {
        return path.longest().stream()
                .map(step -> new LinearizedOperation<>(layout.operation(step.operation()), (Object) step.state()))
                .toList();
    }

    /** After {@link Outcome#EXHAUSTED}: an operation that could not be placed after the longest prefix. */
    RecordedOperation<I, O> blocked() {
        return layout.operation(blocked);
    }
}
