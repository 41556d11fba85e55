package dev.pharos.kvstore.index;

import dev.pharos.wire.value.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * An immutable index of all keys at one revision, each with the numbers of its newest record and the size of its pair.
 *
 * <p>It is a persistent B+tree. An {@link IndexEditor} copies the nodes that it changes and publishes a new root, so
 * readers need no lock, and an old index shares all unchanged nodes with the newest one. Every node stores the number
 * of live keys below it and the size of their pairs, so counts and size estimates take logarithmic time.
 *
 * <pre>
 *                 InnerNode  separators, children, live keys and bytes of pairs below each child
 *                 /       \
 *         InnerNode       InnerNode
 *         /   |   \       /   |   \
 *  LeafNode LeafNode ... one byte array each: [common prefix][entry][entry]...   ...[slot 1][slot 0]
 * </pre>
 *
 * <p>An entry consists of a flag byte, up to five varints and the rest of the key. A slot contains the position of the
 * entry and the first two bytes of that rest, so that a search rarely has to read the entries. There are no objects per
 * key: a million keys need about ten thousand leaves, which the garbage collector processes quickly.
 *
 * <p>Two neighbours with the same parent are merged if they fill less than three quarters of a node. So on average,
 * nodes are at least three eighths full, whatever was deleted.
 *
 * <p>Threads: an index is thread-safe. An {@link IndexEditor}, {@link IndexLoader} or {@link IndexCursor}
 * belongs to a single thread.
 */
public final class KeyIndex extends KeyLookup {
    public static final KeyIndex EMPTY = empty(NodeLimits.defaults());

    private final NodeLimits limits;
    private final @Nullable IndexNode root;
    private final long entryCount;

    KeyIndex(NodeLimits limits, @Nullable IndexNode root, long entryCount) {
        this.limits = limits;
        this.root = root;
        this.entryCount = entryCount;
    }

    static KeyIndex empty(NodeLimits limits) {
        return new KeyIndex(limits, null, 0);
    }

    /** Creates a loader for sorted entries. */
    public static IndexLoader loader() {
        return new IndexLoader(NodeLimits.defaults());
    }

    /** Returns the number of live and deleted keys. */
    public long entryCount() {
        return entryCount;
    }

    /** Returns about how much heap the index uses. */
    public long heapBytes() {
        return root == null ? 0 : root.heapBytes();
    }

    /**
     * Returns the total length of the live keys in a range. That takes logarithmic time, besides summing up the nodes
     * that no earlier call has seen.
     */
    public long keyBytes(KeyRange range) {
        if (root == null || range.isEmpty() || range.isSingle()) {
            return count(range) * range.key().length();
        }
        return root.keyBytes(rank(root, range.key().toByteArray()), rankOfEnd(root, range));
    }

    @Override
    public IndexCursor cursor(KeyRange range) {
        return new IndexCursor(root, range);
    }

    /** Returns an editor that starts with these entries. This index doesn't change. */
    public IndexEditor edit() {
        return new IndexEditor(this);
    }

    NodeLimits limits() {
        return limits;
    }

    @Override
    @Nullable
    IndexNode root() {
        return root;
    }
}
