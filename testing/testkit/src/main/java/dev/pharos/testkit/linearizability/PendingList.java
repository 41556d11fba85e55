package dev.pharos.testkit.linearizability;

/**
 * A linked list of the invocations and returns of completed operations that are not placed yet, in order of time (Lowe
 * 2017, 3.1). Removing an operation and restoring it take a few writes. The operations that were invoked before the
 * first return are the candidates for the next step.
 */
final class PendingList {
    private static final int HEAD = 0;

    private final PartLayout<?, ?> layout;
    private final int end;
    private final int[] next;
    private final int[] previous;

    PendingList(PartLayout<?, ?> layout) {
        this.layout = layout;
        this.end = 2 * layout.completedCount() + 1;
        this.next = new int[end + 1];
        this.previous = new int[end + 1];
        for (int node = HEAD; node < end; node++) {
            next[node] = node + 1;
            previous[node + 1] = node;
        }
    }

    boolean isEmpty() {
        return next[HEAD] == end;
    }

    /** The pending operation that was invoked first. */
    int first() {
        return layout.operationAt(next[HEAD]);
    }

    /** The candidate that was invoked next after a pending operation, or {@link PartLayout#NONE}. */
    int after(int operation) {
        int node = next[layout.callNode(operation)];
        return layout.isReturn(node) ? PartLayout.NONE : layout.operationAt(node);
    }

    /** The node of the first return. All candidates were invoked before it. */
    int firstReturn() {
        int node = next[HEAD];
        while (!layout.isReturn(node)) {
            node = next[node];
        }
        return node;
    }

    void remove(int operation) {
        unlink(layout.callNode(operation));
        unlink(layout.returnNode(operation));
    }

    /** Undoes the latest removal that is still in effect. */
    void restore(int operation) {
        relink(layout.returnNode(operation));
        relink(layout.callNode(operation));
    }

    private void unlink(int node) {
        next[previous[node]] = next[node];
        previous[next[node]] = previous[node];
    }

    private void relink(int node) {
        next[previous[node]] = node;
        previous[next[node]] = node;
    }
}
