package dev.pharos.kvstore.watch;

import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An interval tree: key ranges ordered by their first key, and each node stores the highest range end of its subtree,
 * so that subtrees that end before a key are skipped. Balanced as a treap: the shape is random, so clients can't choose
 * ranges that make the tree deep. The results and their order don't depend on the shape.
 *
 * @param <T> the type of items that have a range
 */
final class IntervalTree<T extends IntervalTree.RangeItem> {
    private final RandomGenerator random;
    private @Nullable Node<T> root;

    IntervalTree(RandomGenerator random) {
        this.random = random;
    }

    private static final class Node<T extends RangeItem> {
        final KeyRange range;
        final int priority;
        final T item;

        @Nullable
        Node<T> left;

        @Nullable
        Node<T> right;
        /** The highest range end in this subtree; null if one is open-ended. */
        @Nullable
        Bytes maxEnd;

        Node(KeyRange range, T item, int priority) {
            this.range = range;
            this.priority = priority;
            this.item = item;
            this.maxEnd = end();
        }

        @Nullable
        Bytes end() {
            return range.isOpenEnded() ? null : range.rangeEnd();
        }

        Node<T> withUpdatedEnd() {
            maxEnd = max(end(), max(maxEndOf(left, end()), maxEndOf(right, end())));
            return this;
        }

        private static @Nullable Bytes maxEndOf(@Nullable Node<?> branch, @Nullable Bytes defaultEnd) {
            return branch == null ? defaultEnd : branch.maxEnd;
        }

        private static @Nullable Bytes max(@Nullable Bytes one, @Nullable Bytes other) {
            if (one == null || other == null) {
                return null;
            }
            return one.compareTo(other) >= 0 ? one : other;
        }
    }

    boolean isEmpty() {
        return root == null;
    }

    /** Adds an item, whose range must not be in the tree yet. */
    void add(T item) {
        root = add(root, item);
    }

    private Node<T> add(@Nullable Node<T> node, T item) {
        if (node == null) {
            return new Node<>(item.range(), item, random.nextInt());
        }
        if (compare(item.range(), node.range) < 0) {
            Node<T> grown = add(node.left, item);
            node.left = grown;
            return grown.priority > node.priority ? rotateRight(node, grown) : node.withUpdatedEnd();
        }
        Node<T> grown = add(node.right, item);
        node.right = grown;
        return grown.priority > node.priority ? rotateLeft(node, grown) : node.withUpdatedEnd();
    }

    private static <T extends RangeItem> Node<T> rotateRight(Node<T> node, Node<T> child) {
        node.left = child.right;
        child.right = node.withUpdatedEnd();
        return child.withUpdatedEnd();
    }

    private static <T extends RangeItem> Node<T> rotateLeft(Node<T> node, Node<T> child) {
        node.right = child.left;
        child.left = node.withUpdatedEnd();
        return child.withUpdatedEnd();
    }

    /** Follows one path: if a range on the left ends after the key but also starts after it, so do all on the right. */
    boolean covers(Bytes key) {
        Node<T> node = root;
        while (node != null && !node.range.contains(key)) {
            Node<T> left = node.left;
            node = left != null && (left.maxEnd == null || left.maxEnd.compareTo(key) > 0) ? left : node.right;
        }
        return node != null;
    }

    void remove(KeyRange range) {
        root = remove(root, range);
    }

    private @Nullable Node<T> remove(@Nullable Node<T> node, KeyRange range) {
        if (node == null) {
            return null;
        }
        int order = compare(range, node.range);
        if (order == 0) {
            return join(node.left, node.right);
        }
        if (order < 0) {
            node.left = remove(node.left, range);
        } else {
            node.right = remove(node.right, range);
        }
        return node.withUpdatedEnd();
    }

    private @Nullable Node<T> join(@Nullable Node<T> lower, @Nullable Node<T> upper) {
        if (lower == null) {
            return upper;
        }
        if (upper == null) {
            return lower;
        }
        if (lower.priority > upper.priority) {
            lower.right = join(lower.right, upper);
            return lower.withUpdatedEnd();
        }
        upper.left = join(lower, upper.left);
        return upper.withUpdatedEnd();
    }

    @Nullable
    T get(KeyRange range) {
        Node<T> node = root;
        while (node != null) {
            int order = compare(range, node.range);
            if (order == 0) {
                return node.item;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    /** Calls the visitor once for each item whose range contains one of the keys. */
    void match(List<Bytes> sortedKeys, Consumer<? super T> visitor) {
        match(root, sortedKeys, 0, sortedKeys.size(), visitor);
    }

    /** Visits a subtree with those of the keys from {@code start} to {@code end} that its ranges can contain. */
    private void match(@Nullable Node<T> node, List<Bytes> keys, int start, int end, Consumer<? super T> visitor) {
        if (node == null || start == end) {
            return;
        }
        int beforeMaxEnd = node.maxEnd == null ? end : EventSpan.indexOf(keys, start, end, node.maxEnd);
        match(node.left, keys, start, beforeMaxEnd, visitor);
        int first = EventSpan.indexOf(keys, start, beforeMaxEnd, node.range.key());
        if (first < beforeMaxEnd && node.range.contains(keys.get(first))) {
            visitor.accept(node.item);
        }
        match(node.right, keys, first, beforeMaxEnd, visitor);
    }

    private static int compare(KeyRange one, KeyRange other) {
        int byKey = one.key().compareTo(other.key());
        return byKey != 0 ? byKey : one.rangeEnd().compareTo(other.rangeEnd());
    }

    /** An item with a key range that never changes. */
    interface RangeItem {
        KeyRange range();
    }
}
