package dev.pharos.kvstore.v2store;

import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.mvcc.MvccStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The v2 tree as the apply thread sees it: the published rows, and the changes of the current batch. The methods that
 * scan see only published nodes, so they must come before the first {@link #put} of a batch.
 */
final class StagedTree {

    /**
     * How much of the content of directories a batch removes node by node, about a thousand short paths. Beyond it,
     * directories are removed by range deletions, which take no time but slow later reads down a little.
     */
    private static final int SINGLE_DELETION_BYTES = 160 * 1024;

    private final RowReader rows;
    private final MvccStore batch;
    private final V2NodeCache cache;

    /** What the batch has changed or removed, and the directories that it has read. */
    private final Map<V2Path, Optional<V2Node>> nodes = new HashMap<>();

    private final Set<V2Path> removedRanges = new HashSet<>();

    private int deletionBudget = SINGLE_DELETION_BYTES;

    /** No row has an earlier expiration. Scans start here, and so skip the tombstones of all earlier ones. */
    private long firstExpiration;

    StagedTree(RowReader rows, MvccStore batch, V2NodeCache cache) {
        this.rows = rows;
        this.batch = batch;
        this.cache = cache;
        try (BackendCursor row = rows.scan(ColumnFamily.V2)) {
            this.firstExpiration = timeOf(row, row.seek(V2Rows.expirationKey(Long.MIN_VALUE)));
        }
    }

    private static long timeOf(BackendCursor row, boolean isOnRow) {
        return isOnRow ? V2Rows.timeOfExpiration(row.key()) : Long.MAX_VALUE;
    }

    @Nullable
    V2Node find(V2Path path) {
        Optional<V2Node> staged = nodes.get(path);
        if (staged != null) {
            return staged.orElse(null);
        }
        V2Node stored = isInRemovedRange(path) ? null : findStored(path);
        if (stored != null && stored.isDirectory()) {
            nodes.put(path, Optional.of(stored));
        }
        return stored;
    }

    private @Nullable V2Node findStored(V2Path path) {
        V2Store.Found cached = cache.get(path);
        return cached != null ? cached.node() : V2Rows.findNode(rows, path);
    }

    private boolean isInRemovedRange(V2Path path) {
        for (V2Path above = path; !removedRanges.isEmpty() && !above.isBuiltIn(); above = above.parent()) {
            if (removedRanges.contains(above)) {
                return true;
            }
        }
        return false;
    }

    void put(V2Node node, @Nullable V2Node replaced) {
        if (replaced != null) {
            removeExpiration(replaced);
        }
        V2Rows.write(node, this::stage);
        nodes.put(node.path(), Optional.of(node));
        if (node.expires()) {
            firstExpiration = Math.min(firstExpiration, node.expiration());
        }
    }

    void stageRemoval(byte[] key) {
        batch.stageRemoval(ColumnFamily.V2, key);
    }

    void stage(byte[] key, byte[] row) {
        batch.stage(ColumnFamily.V2, key, row);
    }

    /** Removes a node with all that it contains. Scans if it is a directory. */
    void remove(V2Node node) {
        removeRow(node);
        if (!node.isDirectory()) {
            return;
        }
        V2Path path = node.path();
        List<V2Node> content = firstNodesIn(path, deletionBudget);
        int bytes = content.stream().mapToInt(V2Node::sizeBytes).sum();
        boolean isAffordable = bytes <= deletionBudget;
        deletionBudget = Math.max(0, deletionBudget - bytes);
        if (isAffordable) {
            content.forEach(this::removeRow);
        } else {
            batch.stageRangeRemoval(ColumnFamily.V2, V2Rows.nodeKey(path), V2Rows.keyAfter(path));
            nodes.keySet().removeIf(known -> known.isBelow(path));
            removedRanges.add(path);
        }
    }

    private void removeRow(V2Node node) {
        stageRemoval(V2Rows.nodeKey(node.path()));
        removeExpiration(node);
        nodes.put(node.path(), Optional.empty());
    }

    private void removeExpiration(V2Node node) {
        if (node.expires()) {
            stageRemoval(V2Rows.expirationKey(node));
        }
    }

    /** Scans. */
    boolean isEmpty(V2Path directory) {
        return firstNodesIn(directory, 0).isEmpty();
    }

    /** Returns nodes at any depth, without their values, until they take more than the given memory. */
    private List<V2Node> firstNodesIn(V2Path directory, int maxBytes) {
        List<V2Node> found = new ArrayList<>();
        byte[] head = new byte[V2Rows.NODE_HEAD_BYTES];
        try (BackendCursor row = rows.scan(ColumnFamily.V2, V2Rows.keyAfter(directory))) {
            boolean isOnRow = row.seek(V2Rows.nodeKey(directory.childPrefix()));
            for (int bytes = 0; isOnRow && bytes <= maxBytes; isOnRow = row.next()) {
                row.copyValueStart(head);
                V2Node node = V2Rows.node(V2Rows.pathOfNode(row.key()), ByteBuffer.wrap(head));
                found.add(node);
                bytes += node.sizeBytes();
            }
        }
        return found;
    }

    /**
     * Passes the nodes that expire up to a time to a function that removes them, the earliest first. Scans.
     *
     * @param maxBytes the size of the paths and values after which no further node is removed
     * @return the last result of the function
     */
    Optional<V2Event> expire(long cutoff, long maxBytes, Function<V2Node, Optional<V2Event>> remove) {
        Optional<V2Event> last = Optional.empty();
        long bytes = 0;
        try (BackendCursor row = rows.scan(ColumnFamily.V2)) {
            boolean isOnRow = row.seek(V2Rows.expirationKey(firstExpiration));
            for (; isOnRow && bytes < maxBytes && V2Rows.timeOfExpiration(row.key()) <= cutoff; isOnRow = row.next()) {
                byte[] key = row.key();
                V2Node node = find(V2Rows.pathOfExpiration(key));
                if (node != null && node.expiration() == V2Rows.timeOfExpiration(key)) {
                    last = remove.apply(node);
                    bytes += (long) key.length + node.value().size();
                } else {
                    stageRemoval(key);
                }
            }
            firstExpiration = timeOf(row, isOnRow);
        }
        return last;
    }

    /** No node expires before this time. */
    long firstExpiration() {
        return firstExpiration;
    }

    /** The batch is in the rows now. */
    void published() {
        nodes.clear();
        removedRanges.clear();
        deletionBudget = SINGLE_DELETION_BYTES;
    }
}
