package dev.pharos.testkit.linearizability;

import dev.pharos.testkit.history.OperationHistory;
import dev.pharos.testkit.history.RecordedOperation;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks whether a history is linearizable: whether an atomic object that behaves like the model could have produced
 * it.
 */
public final class LinearizabilityChecker<S, I, O> {
    private final SequentialModel<S, I, O> model;
    private final SearchBudget budget;

    public LinearizabilityChecker(SequentialModel<S, I, O> model, SearchBudget budget) {
        this.model = model;
        this.budget = budget;
    }

    /**
     * Checks the parts of a history one by one. Stops at the first part that is not linearizable, or when the budget is
     * used up.
     */
    public LinearizabilityResult<I, O> check(OperationHistory<I, O> history) {
        SearchMeter meter = new SearchMeter(budget);
        List<OperationHistory<I, O>> parts = model.partition(history);
        List<List<RecordedOperation<I, O>>> orders = new ArrayList<>(parts.size());
        for (int index = 0; index < parts.size(); index++) {
            OperationHistory<I, O> part = parts.get(index);
            LinearizationSearch<S, I, O> search =
                    new LinearizationSearch<>(model, new PartLayout<>(model, part), meter);
            switch (search.run()) {
                case FOUND -> orders.add(search.order());
                case EXHAUSTED -> {
                    var counterexample = new Counterexample<>(index, part, search.longestPrefix(), search.blocked());
                    return new LinearizabilityResult.NotLinearizable<>(counterexample, meter.explored());
                }
                case OUT_OF_BUDGET -> {
                    return new LinearizabilityResult.Undecided<>(index, parts.size(), meter.explored());
                }
            }
        }
        return new LinearizabilityResult.Linearizable<>(orders, meter.explored());
    }
}
