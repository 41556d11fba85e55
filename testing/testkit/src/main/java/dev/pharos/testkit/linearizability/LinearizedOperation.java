package dev.pharos.testkit.linearizability;

import dev.pharos.testkit.history.RecordedOperation;

/** An operation that was placed in a valid order, and the state of the model after it. */
public record LinearizedOperation<I, O>(RecordedOperation<I, O> operation, Object stateAfter) {}
