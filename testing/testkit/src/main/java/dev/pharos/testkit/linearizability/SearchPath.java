package dev.pharos.testkit.linearizability;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The steps from the initial state to the current configuration, and the longest such path at which the search got
 * stuck.
 */
final class SearchPath<S> {
    private final S initial;
    private final List<SearchStep<S>> moves = new ArrayList<>();
    private final List<SearchStep<S>> longest = new ArrayList<>();

    /** Invariant: {@link #longest} and {@link #moves} are equal up to this index. */
    private int shared;

    SearchPath(S initial) {
        this.initial = initial;
    }

    boolean isEmpty() {
        return moves.isEmpty();
    }

    void push(SearchStep<S> step) {
        moves.add(step);
    }

    SearchStep<S> pop() {
        shared = Math.min(shared, moves.size() - 1);
        return moves.remove(moves.size() - 1);
    }

    S state() {
        return stateAfter(moves.size());
    }

    @Nullable
    SearchStep<S> last() {
        return moves.isEmpty() ? null : moves.get(moves.size() - 1);
    }

    S stateBeforeLast() {
        return stateAfter(moves.size() - 1);
    }

    private S stateAfter(int length) {
        return length == 0 ? initial : moves.get(length - 1).state();
    }

    /** Saves the current path as the longest one. Copies only the steps that differ from the saved path. */
    void keepAsLongest() {
        longest.subList(shared, longest.size()).clear();
        longest.addAll(moves.subList(shared, moves.size()));
        shared = moves.size();
    }

    List<SearchStep<S>> moves() {
        return moves;
    }

    List<SearchStep<S>> longest() {
        return longest;
    }
}
