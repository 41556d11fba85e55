package dev.pharos.testkit.linearizability;

/** Counts the configurations that a check has explored, and compares them and the time with the budget. */
final class SearchMeter {
    private static final long CLOCK_STRIDE = 256;

    private final SearchBudget budget;
    private final long startedAt;
    private long explored;

    SearchMeter(SearchBudget budget) {
        this.budget = budget;
        this.startedAt = budget.nanoClock().getAsLong();
    }

    /** Counts another configuration. Returns false if the budget is used up. */
    boolean spend() {
        if (explored >= budget.maxConfigurations()) {
            return false;
        }
        explored++;
        return explored % CLOCK_STRIDE != 0 || budget.nanoClock().getAsLong() - startedAt <= budget.maxNanos();
    }

    long explored() {
        return explored;
    }
}
