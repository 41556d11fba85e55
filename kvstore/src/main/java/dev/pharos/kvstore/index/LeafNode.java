package dev.pharos.kvstore.index;

import dev.pharos.kvstore.index.IndexEntryCodec.EncodedIndexEntry;
import dev.pharos.wire.value.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A leaf node of the B+tree: entries in key order in one array.
 *
 * <pre>
 *   [prefix][entry 0]...[entry n-1][unused][slot n-1]...[slot 0]
 *   entry = numbers, key without the prefix      slot = head << 16 | start, counted from entry 0
 * </pre>
 *
 * <p>All keys have this prefix, but their common prefix may be longer. A leaf has at least one entry.
 */
final class LeafNode extends IndexNode {
    static final int SLOT = Integer.BYTES;

    /** The heap that a leaf uses in addition to its entries. */
    private static final int OBJECT_BYTES = 64;

    private static final int START = 0xffff;
    private static final int HEAD_SHIFT = 16;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private byte[] data;
    private int prefix;

    /** The end of the last entry. */
    private int used;

    private int count;
    private int live;
    private long pairBytes;

    /** Creates an empty leaf, which must be filled immediately. */
    LeafNode(Object owner, byte[] prefixSource, int prefix, int capacity) {
        super(owner);
        this.data = new byte[capacity];
        this.prefix = prefix;
        this.used = prefix;
        System.arraycopy(prefixSource, 0, data, 0, prefix);
    }

    static LeafNode single(Object owner, EncodedIndexEntry indexEntry) {
        int prefix = indexEntry.key().length;
        LeafNode leaf = new LeafNode(owner, indexEntry.key(), prefix, prefix + indexEntry.size(prefix) + SLOT);
        leaf.insert(0, indexEntry);
        return leaf;
    }

    /** Returns a copy with additional room in bytes. */
    LeafNode copy(Object owner, int room) {
        LeafNode copy = new LeafNode(owner, data, prefix, bytes() + room);
        copy.appendAll(this);
        return copy;
    }

    int count() {
        return count;
    }

    @Override
    long live() {
        return live;
    }

    @Override
    long pairBytes() {
        return pairBytes;
    }

    @Override
    long heapBytes() {
        return (long) OBJECT_BYTES + data.length;
    }

    int prefix() {
        return prefix;
    }

    /** Returns the number of bytes in use. */
    int bytes() {
        return used + count * SLOT;
    }

    /** Returns the length of the array. */
    int capacity() {
        return data.length;
    }

    /** Returns the number of bytes in use if the prefix had this length. */
    int bytesWithPrefix(int length) {
        return bytes() + (count - 1) * (prefix - length);
    }

    int commonPrefix(byte[] key) {
        return KeyBytes.common(data, prefix, key, key.length);
    }

    int commonPrefix(LeafNode other) {
        return KeyBytes.common(data, prefix, other.data, other.prefix);
    }

    /** Returns the length of the common prefix of some keys. */
    int commonPrefix(int from, int to) {
        int first = suffix(from);
        int last = suffix(to - 1);
        int length = Math.min(end(from) - first, end(to - 1) - last);
        int differs = Arrays.mismatch(data, first, first + length, data, last, last + length);
        return prefix + (differs < 0 ? length : differs);
    }

    /** Returns the index of the key, or {@code -1 - index} of the next greater one if the key is missing. */
    int find(byte[] key) {
        int same = KeyBytes.common(data, prefix, key, key.length);
        if (same < prefix) {
            boolean before = same == key.length || (key[same] & 0xff) < (data[same] & 0xff);
            return before ? -1 : -1 - count;
        }
        int head = KeyBytes.head(key, prefix, key.length);
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = (slot(middle) >>> HEAD_SHIFT) - head;
            if (order == 0) {
                order = compareSuffix(middle, key);
            }
            if (order < 0) {
                low = middle + 1;
            } else if (order > 0) {
                high = middle - 1;
            } else {
                return middle;
            }
        }
        return -1 - low;
    }

    /** Returns the index of the first entry whose key is greater or equal. */
    int lowerBound(byte[] key) {
        int found = find(key);
        return found >= 0 ? found : -1 - found;
    }

    int compareKey(int index, byte[] other, int from, int to) {
        int head = Math.min(prefix, to - from);
        int order = Arrays.compareUnsigned(data, 0, head, other, from, from + head);
        if (order != 0 || head < prefix) {
            return order != 0 ? order : 1;
        }
        return Arrays.compareUnsigned(data, suffix(index), end(index), other, from + head, to);
    }

    private int compareSuffix(int index, byte[] key) {
        return Arrays.compareUnsigned(data, suffix(index), end(index), key, prefix, key.length);
    }

    boolean isLive(int index) {
        return IndexEntryCodec.isLive(data, start(index));
    }

    /** Returns the number of live entries before an index. */
    int liveBelow(int index) {
        if (live == count) {
            return index;
        }
        int found = 0;
        for (int i = 0; i < index; i++) {
            found += isLive(i) ? 1 : 0;
        }
        return found;
    }

    long pairBytes(int index) {
        return IndexEntryCodec.pairBytes(data, start(index));
    }

    /** Returns the size of the pairs of the first live entries. */
    long pairBytesOfFirst(long liveEntries) {
        if (liveEntries == live) {
            return pairBytes;
        }
        long sum = 0;
        long left = liveEntries;
        for (int i = 0; left > 0; i++) {
            if (isLive(i)) {
                sum += pairBytes(i);
                left--;
            }
        }
        return sum;
    }

    @Override
    long sumKeyLengths(long from, long to) {
        long sum = 0;
        long rank = 0;
        for (int i = 0; i < count && rank < to; i++) {
            if (isLive(i) && rank++ >= from) {
                sum += keyLength(i);
            }
        }
        return sum;
    }

    int keyLength(int index) {
        return prefix + end(index) - suffix(index);
    }

    void copyKey(int index, byte[] target, int at) {
        int suffix = suffix(index);
        System.arraycopy(data, 0, target, at, prefix);
        System.arraycopy(data, suffix, target, at + prefix, end(index) - suffix);
    }

    byte[] key(int index) {
        byte[] key = new byte[keyLength(index)];
        copyKey(index, key, 0);
        return key;
    }

    void readNumbers(int index, IndexEntryCodec target) {
        target.read(data, start(index));
    }

    IndexEntry entry(int index) {
        IndexEntryCodec read = new IndexEntryCodec();
        readNumbers(index, read);
        return new IndexEntry(
                Bytes.wrapUnsafe(key(index)),
                read.modifiedRevision(),
                read.modifiedSub(),
                read.createRevision(),
                read.version(),
                read.pairBytes());
    }

    /** Returns the size of an entry in bytes. */
    int size(int index) {
        return end(index) - start(index);
    }

    /**
     * Returns the index that splits the leaf into two parts of the most similar size. Requires at least two entries.
     */
    int middle() {
        int half = (used - prefix) / 2;
        int cut = 1;
        while (cut < count - 1 && (slot(cut) & START) < half) {
            cut++;
        }
        boolean better = cut > 1 && half - (slot(cut - 1) & START) < (slot(cut) & START) - half;
        return better ? cut - 1 : cut;
    }

    /** Only for the owner. The key of the entry must have the prefix. */
    void insert(int index, EncodedIndexEntry indexEntry) {
        int size = indexEntry.size(prefix);
        ensureRoom(size + SLOT);
        int start = index == count ? used : start(index);
        System.arraycopy(data, start, data, start + size, used - start);
        for (int i = count; i > index; i--) {
            setSlot(i, slot(i - 1) + size);
        }
        indexEntry.copyTo(data, start, prefix);
        setSlot(
                index,
                KeyBytes.head(indexEntry.key(), prefix, indexEntry.key().length) << HEAD_SHIFT | (start - prefix));
        used += size;
        count++;
        live += indexEntry.live();
        pairBytes += indexEntry.pairBytes();
    }

    /** Only for the owner. The key must be that of the existing entry. */
    void replace(int index, EncodedIndexEntry indexEntry) {
        live += indexEntry.live() - (isLive(index) ? 1 : 0);
        pairBytes += indexEntry.pairBytes() - pairBytes(index);
        int more = indexEntry.size(prefix) - size(index);
        if (more != 0) {
            ensureRoom(more);
            moveFrom(index + 1, more);
        }
        indexEntry.copyTo(data, start(index), prefix);
    }

    /** Only for the owner, which must drop a leaf instead of removing its last entry. */
    void remove(int index) {
        live -= isLive(index) ? 1 : 0;
        pairBytes -= pairBytes(index);
        moveFrom(index + 1, -size(index));
        for (int i = index + 1; i < count; i++) {
            setSlot(i - 1, slot(i));
        }
        count--;
    }

    /** Copies all entries of a leaf with the same prefix at once. */
    private void appendAll(LeafNode source) {
        System.arraycopy(source.data, prefix, data, prefix, source.used - prefix);
        int slots = source.count * SLOT;
        System.arraycopy(source.data, source.data.length - slots, data, data.length - slots, slots);
        used = source.used;
        count = source.count;
        live = source.live;
        pairBytes = source.pairBytes;
    }

    /** Appends an entry whose key is greater than all others and has the prefix. There must be enough room. */
    void append(LeafNode source, int index) {
        int from = source.start(index);
        int suffix = source.suffix(index);
        int start = used;
        System.arraycopy(source.data, from, data, start, suffix - from);
        used += suffix - from;
        int head = used;
        if (prefix < source.prefix) {
            System.arraycopy(source.data, prefix, data, used, source.prefix - prefix);
            used += source.prefix - prefix;
        }
        int skipped = suffix + Math.max(0, prefix - source.prefix);
        System.arraycopy(source.data, skipped, data, used, source.end(index) - skipped);
        used += source.end(index) - skipped;
        setSlot(count, KeyBytes.head(data, head, used) << HEAD_SHIFT | (start - prefix));
        count++;
        live += source.isLive(index) ? 1 : 0;
        pairBytes += source.pairBytes(index);
    }

    private void moveFrom(int index, int distance) {
        int start = index == count ? used : start(index);
        System.arraycopy(data, start, data, start + distance, used - start);
        for (int i = index; i < count; i++) {
            setSlot(i, slot(i) + distance);
        }
        used += distance;
    }

    /** Only for the owner: frees unused room. */
    void trim() {
        if (bytes() < data.length) {
            resize(bytes());
        }
    }

    private void ensureRoom(int more) {
        int needed = bytes() + more;
        if (needed > data.length) {
            resize(needed + needed / 8);
        }
    }

    private void resize(int capacity) {
        byte[] old = data;
        data = new byte[capacity];
        System.arraycopy(old, 0, data, 0, used);
        int slots = count * SLOT;
        System.arraycopy(old, old.length - slots, data, data.length - slots, slots);
    }

    private int slot(int index) {
        return (int) INT.get(data, data.length - SLOT * (index + 1));
    }

    private void setSlot(int index, int value) {
        INT.set(data, data.length - SLOT * (index + 1), value);
    }

    private int start(int index) {
        return prefix + (slot(index) & START);
    }

    private int end(int index) {
        return index + 1 == count ? used : start(index + 1);
    }

    private int suffix(int index) {
        return IndexEntryCodec.skip(data, start(index));
    }
}
