package dev.pharos.kvstore.bbolt;

import dev.pharos.kvstore.bbolt.BucketTree.KeyBounds;
import java.util.ArrayDeque;
import java.util.Deque;

/** The path from the root of a tree to the current page. Detects cycles in damaged files. */
final class TreePath {
    /** No file can contain a deeper tree, if every branch has at least two children. */
    static final int MAX_DEPTH = 40;

    private final BufferedFileReader file;
    private final MetaPage meta;
    private final Deque<Step> steps = new ArrayDeque<>();

    /** A branch with its bounds and the index of the chosen child. */
    private static final class Step {
        private final Page branch;
        private final KeyBounds bounds;
        private int index;

        Step(Page branch, KeyBounds bounds) {
            this.branch = branch;
            this.bounds = bounds;
        }
    }

    /** A page with the bounds of its keys. */
    record PagePosition(Page page, KeyBounds bounds) {}

    TreePath(BufferedFileReader file, MetaPage meta) {
        this.file = file;
        this.meta = meta;
    }

    /** Moves from a branch to one of its children. */
    PagePosition descend(PagePosition from, int index) {
        if (steps.size() == MAX_DEPTH) {
            throw from.page().damaged("the tree has more than " + MAX_DEPTH + " levels");
        }
        Step step = new Step(from.page(), from.bounds());
        step.index = index;
        steps.push(step);
        return child(step);
    }

    /** Moves up to the next branch that has further children. Returns false if there is none. */
    boolean climb() {
        while (!steps.isEmpty()
                && steps.element().index + 1 == steps.element().branch.count()) {
            steps.pop();
        }
        return !steps.isEmpty();
    }

    /** Moves to the next child, after {@link #climb()} has returned true. */
    PagePosition next() {
        Step step = steps.element();
        step.index++;
        return child(step);
    }

    private PagePosition child(Step step) {
        KeyBounds bounds = step.bounds.ofChild(step.branch, step.index);
        long id = step.branch.child(step.index);
        Page page = Page.numbered(file, meta, id);
        for (Step above : steps) {
            if (above.branch.isSameAs(page)) {
                throw page.damaged("the page is its own ancestor");
            }
        }
        return new PagePosition(page, bounds);
    }
}
