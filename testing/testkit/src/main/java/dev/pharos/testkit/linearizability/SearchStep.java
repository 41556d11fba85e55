package dev.pharos.testkit.linearizability;

import java.util.List;

/**
 * One step of the search: the operation that was placed, and which of its possible successor states was chosen. A
 * forced step has no alternative that is worth trying.
 */
record SearchStep<S>(int operation, List<S> successors, int choice, boolean forced) {
    S state() {
        return successors.get(choice);
    }
}
