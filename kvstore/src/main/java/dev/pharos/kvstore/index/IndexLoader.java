package dev.pharos.kvstore.index;

import dev.pharos.kvstore.index.IndexEntryCodec.EncodedIndexEntry;
import dev.pharos.kvstore.index.InnerNode.SplitNode;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds an index from sorted entries, with nodes that are 90% full. Not thread-safe; builds one index. */
public final class IndexLoader {
    private final NodeLimits limits;
    private final Object mark = new Object();
    private final EncodedIndexEntry indexEntry = new EncodedIndexEntry();

    /** The full leaves, followed by the one that is being filled. */
    private final List<SplitNode> leaves = new ArrayList<>();

    private @Nullable LeafNode filling;
    private long entryCount;
    private boolean loaded;

    IndexLoader(NodeLimits limits) {
        this.limits = limits;
    }

    /**
     * Adds the next entry.
     *
     * @throws IllegalArgumentException if the key isn't greater than the previous one
     */
    public void add(IndexEntry entry) {
        if (loaded) {
            throw new IllegalStateException("the index is already loaded");
        }
        indexEntry.set(entry);
        LeafNode last = filling;
        if (last == null) {
            begin(new byte[0]);
        } else {
            append(last, entry.key());
        }
        entryCount++;
    }

    private void append(LeafNode last, Bytes key) {
        int count = last.count();
        if (last.compareKey(count - 1, indexEntry.key(), 0, indexEntry.key().length) >= 0) {
            throw new IllegalArgumentException(key + " is not greater than the previous key");
        }
        if (limits.packs(count + 1, LeafSplitter.bytesWith(last, indexEntry))) {
            LeafNode grown = LeafSplitter.inserted(mark, last, count, indexEntry);
            if (grown != last) {
                filling = grown;
                leaves.set(
                        leaves.size() - 1,
                        new SplitNode(leaves.get(leaves.size() - 1).separator(), grown));
            }
        } else {
            byte[] separator = KeyBytes.separator(last.key(count - 1), indexEntry.key());
            last.trim();
            begin(separator);
        }
    }

    private void begin(byte[] separator) {
        LeafNode leaf = LeafNode.single(mark, indexEntry);
        filling = leaf;
        leaves.add(new SplitNode(separator, leaf));
    }

    /** Returns the index. No further entries can be added. */
    public KeyIndex load() {
        loaded = true;
        if (filling != null) {
            filling.trim();
        }
        List<SplitNode> level = leaves;
        while (level.size() > 1) {
            level = parents(level);
        }
        return new KeyIndex(limits, level.isEmpty() ? null : level.get(0).node(), entryCount);
    }

    private List<SplitNode> parents(List<SplitNode> level) {
        List<SplitNode> parents = new ArrayList<>();
        int step = limits.packedChildren();
        for (int from = 0; from < level.size(); from += step) {
            List<SplitNode> children = level.subList(from, Math.min(level.size(), from + step));
            InnerNode parent = new InnerNode(mark, limits, children.get(0).node());
            parent.insertBehind(0, children.subList(1, children.size()));
            parents.add(new SplitNode(children.get(0).separator(), parent));
        }
        return parents;
    }
}
