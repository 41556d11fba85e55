package dev.pharos.kvstore.v2store;

import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the content of a directory page by page, as it was at one index. Nodes are sorted by name, and each directory
 * is followed by its content. Used by one thread at a time.
 */
public final class V2Listing implements AutoCloseable {

    /** Which nodes are listed. */
    public enum Scope {
        /** The children that aren't hidden. */
        CHILDREN,
        /** The nodes at any depth that aren't hidden. */
        DESCENDANTS,
        ALL
    }

    private final RowReader rows;
    private final V2Store.Found found;
    private final Scope scope;
    private final Runnable release;
    private byte[] nextKey;
    private boolean isComplete;

    V2Listing(RowReader rows, V2Store.Found found, Scope scope, Runnable release) {
        this.rows = rows;
        this.found = found;
        this.scope = scope;
        this.release = release;
        this.nextKey = V2Rows.nodeKey(found.node().path().childPrefix());
    }

    /** The listed node itself. */
    public V2Store.Found found() {
        return found;
    }

    public boolean isComplete() {
        return isComplete;
    }

    /** Returns the next nodes, until they take about the given memory. The last page may be empty. */
    public List<V2Node> nextPage(int maxBytes) {
        List<V2Node> page = new ArrayList<>();
        V2Path directory = found.node().path();
        try (BackendCursor row = rows.scan(ColumnFamily.V2, V2Rows.keyAfter(directory))) {
            boolean isOnRow = row.seek(nextKey);
            int bytes = 0;
            while (isOnRow && bytes < maxBytes) {
                V2Path path = V2Rows.pathOfNode(row.key());
                if (scope != Scope.ALL && path.isHiddenIn(directory)) {
                    // The backtick follows the underscore, so this skips all hidden nodes of the parent.
                    isOnRow = row.seek(V2Rows.nodeKey(path.parent().childPrefix() + '`'));
                    continue;
                }
                V2Node node = V2Rows.node(path, ByteBuffer.wrap(row.value()));
                page.add(node);
                bytes += node.sizeBytes();
                boolean skipsContent = scope == Scope.CHILDREN && node.isDirectory();
                isOnRow = skipsContent ? row.seek(V2Rows.keyAfter(path)) : row.next();
            }
            isComplete = !isOnRow;
            nextKey = isOnRow ? row.key() : V2Rows.keyAfter(directory);
        }
        return page;
    }

    @Override
    public void close() {
        release.run();
    }
}
