package dev.pharos.testkit.linearizability;

import dev.pharos.testkit.history.RecordedOperation;
import java.util.List;

/** The result of a linearizability check, with the number of configurations that were explored. */
public sealed interface LinearizabilityResult<I, O> {
    long explored();

    /** A report for people. */
    String describe();

    <R> R handle(Handler<I, O, R> handler);

    default boolean isLinearizable() {
        return this instanceof Linearizable;
    }

    /**
     * The history is linearizable. Contains a valid order for each part, in the order of the model's partition.
     * Operations with an unknown outcome appear only where they were needed.
     */
    record Linearizable<I, O>(List<List<RecordedOperation<I, O>>> orders, long explored)
            implements LinearizabilityResult<I, O> {
        @Override
        public String describe() {
            return "linearizable: " + orders.size() + " parts, " + explored + " configurations explored";
        }

        @Override
        public <R> R handle(Handler<I, O, R> handler) {
            return handler.linearizable(this);
        }
    }

    /** The part in the counterexample has no valid order. */
    record NotLinearizable<I, O>(Counterexample<I, O> counterexample, long explored)
            implements LinearizabilityResult<I, O> {
        @Override
        public String describe() {
            return counterexample.describe();
        }

        @Override
        public <R> R handle(Handler<I, O, R> handler) {
            return handler.notLinearizable(this);
        }
    }

    /** The budget was used up in the given part, counted from zero. The parts before it are linearizable. */
    record Undecided<I, O>(int part, int parts, long explored) implements LinearizabilityResult<I, O> {
        @Override
        public String describe() {
            return "undecided: the budget ended in part " + (part + 1) + " of " + parts + ", after " + explored
                    + " configurations";
        }

        @Override
        public <R> R handle(Handler<I, O, R> handler) {
            return handler.undecided(this);
        }
    }

    /** Handles each kind of result. */
    interface Handler<I, O, R> {
        R linearizable(Linearizable<I, O> verdict);

        R notLinearizable(NotLinearizable<I, O> verdict);

        R undecided(Undecided<I, O> verdict);
    }
}
