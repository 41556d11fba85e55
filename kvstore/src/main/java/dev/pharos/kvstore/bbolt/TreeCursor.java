package dev.pharos.kvstore.bbolt;

import dev.pharos.kvstore.bbolt.Page.ElementKind;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Iterates over the leaves of a bucket's B+tree and checks that the keys are sorted. */
final class TreeCursor implements BucketCursor {
    private final ElementKind kind;
    private final TreePath path;
    private TreePath.PagePosition position;
    private Page leaf;
    private int index = -1;
    private byte @Nullable [] key;

    TreeCursor(BucketTree tree, ElementKind kind) {
        this.kind = kind;
        this.path = tree.path();
        this.position = leftmost(tree.root());
        this.leaf = position.page();
    }

    @Override
    public boolean next() {
        while (index + 1 >= leaf.count()) {
            if (!path.climb()) {
                return false;
            }
            position = leftmost(path.next());
            leaf = position.page();
            index = -1;
        }
        index++;
        leaf.expectKind(index, kind);
        key = requireOrder(leaf.key(index));
        return true;
    }

    private TreePath.PagePosition leftmost(TreePath.PagePosition from) {
        TreePath.PagePosition at = from;
        while (!at.page().isLeaf()) {
            at = path.descend(at, 0);
        }
        return at;
    }

    private byte[] requireOrder(byte[] next) {
        boolean isOrdered = index == 0 || key == null || Arrays.compareUnsigned(key, next) < 0;
        if (!isOrdered || position.bounds().isAbove(next) || position.bounds().isBelow(next)) {
            throw leaf.damaged("key " + index + " is out of order");
        }
        return next;
    }

    @Override
    public byte[] key() {
        if (key == null) {
            throw new IllegalStateException("before the first row");
        }
        return key;
    }

    @Override
    public byte[] value() {
        return leaf.value(index);
    }

    @Override
    public int valueBytes() {
        return leaf.valueBytes(index);
    }

    /** Returns the position of the value in the file. */
    long valueStart() {
        return leaf.valueStart(index);
    }

    /** There is nothing to close: the file belongs to {@link BoltDatabase}. */
    @Override
    public void close() {}
}
