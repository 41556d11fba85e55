package dev.pharos.kvstore.v2store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.v2store.V2Event.Action;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The rows of the column family {@code v2}. Numbers are big-endian.
 *
 * <pre>
 * h SLOT        an event of the history, in the slot of its index modulo 1,000
 * i             the index, whether a client has ever changed the tree, and where a shortened history starts
 * n PATH        a node: kind, created index, modified index, expiration, value
 * x TIME PATH   the size of a node that expires at this time; may outlive the node
 * </pre>
 *
 * In the key of a node, the slash sorts before all other bytes. So each directory is followed by all that it contains,
 * in the order of a sorted recursive listing.
 */
final class V2Rows {

    static final byte[] INDEX = {'i'};
    static final byte[] FIRST_NODE = {'n'};
    static final byte[] END = {'y'};

    /** The part of a node's row before its value. */
    static final int NODE_HEAD_BYTES = 1 + 3 * Long.BYTES;

    /** By the numbers under which they are stored. */
    private static final List<Action> ACTIONS = List.of(
            Action.SET,
            Action.DELETE,
            Action.UPDATE,
            Action.CREATE,
            Action.COMPARE_AND_SWAP,
            Action.COMPARE_AND_DELETE,
            Action.EXPIRE);

    private static final byte EVENT = 'h';
    private static final byte EXPIRATION = 'x';

    /**
     * The content of the row {@link #INDEX}.
     *
     * @param historyStart events before this index are gone, even if they would be among the last 1,000
     */
    record Counter(long index, boolean isUsed, long historyStart) {

        /** The oldest index at which a watch may start. */
        long firstEventIndex() {
            return Math.max(Math.max(1, historyStart), index - V2History.LENGTH + 1);
        }

        static Counter read(RowReader rows) {
            byte[] row = rows.get(ColumnFamily.V2, INDEX);
            if (row == null) {
                return new Counter(0, false, 0);
            }
            ByteBuffer fields = ByteBuffer.wrap(row);
            return new Counter(fields.getLong(), fields.get() != 0, fields.getLong());
        }

        byte[] toRow() {
            return ByteBuffer.allocate(2 * Long.BYTES + 1)
                    .putLong(index)
                    .put((byte) (isUsed ? 1 : 0))
                    .putLong(historyStart)
                    .array();
        }
    }

    private V2Rows() {}

    static byte[] nodeKey(V2Path path) {
        return nodeKey(path.latin1());
    }

    /** Returns the first possible key of the paths that begin with a prefix. */
    static byte[] nodeKey(String prefix) {
        byte[] key = Arrays.copyOf(FIRST_NODE, 1 + prefix.length());
        for (int i = 0; i < prefix.length(); i++) {
            char each = prefix.charAt(i);
            key[i + 1] = (byte) (each == '/' ? 0 : each < '/' ? each + 1 : each);
        }
        return key;
    }

    /** Returns the first possible key after a node and all that it contains. */
    static byte[] keyAfter(V2Path path) {
        return nodeKey(path.latin1() + '\0');
    }

    static V2Path pathOfNode(byte[] key) {
        char[] text = new char[key.length - 1];
        for (int i = 0; i < text.length; i++) {
            int each = key[i + 1] & 0xff;
            text[i] = (char) (each == 0 ? '/' : each <= '/' ? each - 1 : each);
        }
        return new V2Path(new String(text));
    }

    static @Nullable V2Node findNode(RowReader rows, V2Path path) {
        if (path.isBuiltIn()) {
            return V2Node.directory(path, 0);
        }
        byte[] row = rows.get(ColumnFamily.V2, nodeKey(path));
        return row == null ? null : node(path, ByteBuffer.wrap(row));
    }

    static V2Node node(V2Path path, ByteBuffer row) {
        boolean isDirectory = row.get() != 0;
        long created = row.getLong();
        long modified = row.getLong();
        long expiration = row.getLong();
        return new V2Node(path, isDirectory, ByteString.copyFrom(row), created, modified, expiration);
    }

    /** Passes the keys and values of a node's rows to a writer. */
    static void write(V2Node node, BiConsumer<byte[], byte[]> writer) {
        writer.accept(
                nodeKey(node.path()),
                append(node, ByteBuffer.allocate(rowBytes(node))).array());
        if (node.expires()) {
            writer.accept(
                    expirationKey(node),
                    ByteBuffer.allocate(Integer.BYTES).putInt(node.sizeBytes()).array());
        }
    }

    private static int rowBytes(V2Node node) {
        return NODE_HEAD_BYTES + node.value().size();
    }

    private static ByteBuffer append(V2Node node, ByteBuffer row) {
        row.put((byte) (node.isDirectory() ? 1 : 0))
                .putLong(node.createdIndex())
                .putLong(node.modifiedIndex())
                .putLong(node.expiration());
        node.value().copyTo(row);
        return row;
    }

    static byte[] expirationKey(V2Node node) {
        return expirationKey(node.expiration(), node.path().latin1());
    }

    /** Returns the first possible key of the nodes that expire at a time or later. */
    static byte[] expirationKey(long time) {
        return expirationKey(time, "");
    }

    private static byte[] expirationKey(long time, String path) {
        // With the sign flipped, times before 1970 come first. A TTL that overflows in etcd yields such a time.
        return ByteBuffer.allocate(1 + Long.BYTES + path.length())
                .put(EXPIRATION)
                .putLong(time ^ Long.MIN_VALUE)
                .put(path.getBytes(ISO_8859_1))
                .array();
    }

    static long timeOfExpiration(byte[] key) {
        return ByteBuffer.wrap(key).getLong(1) ^ Long.MIN_VALUE;
    }

    static V2Path pathOfExpiration(byte[] key) {
        return new V2Path(new String(key, 1 + Long.BYTES, key.length - 1 - Long.BYTES, ISO_8859_1));
    }

    static byte[] eventKey(long index) {
        int slot = (int) (index % V2History.LENGTH);
        return new byte[] {EVENT, (byte) (slot >> 8), (byte) slot};
    }

    static void write(V2Event event, BiConsumer<byte[], byte[]> writer) {
        byte[] path = event.node().path().latin1().getBytes(ISO_8859_1);
        V2Node previous = event.previous();
        int nodes = rowBytes(event.node()) + (previous == null ? 0 : rowBytes(previous));
        ByteBuffer row = ByteBuffer.allocate(1 + Long.BYTES + 2 * Integer.BYTES + path.length + nodes)
                .put((byte) ACTIONS.indexOf(event.action()))
                .putLong(event.time())
                .putInt(path.length)
                .put(path)
                .putInt(rowBytes(event.node()));
        append(event.node(), row);
        if (previous != null) {
            append(previous, row);
        }
        writer.accept(eventKey(event.index()), row.array());
    }

    /** Returns null if the slot is reused already, or if the index belongs to a change that watchers don't see. */
    static @Nullable V2Event findEvent(RowReader rows, long index) {
        byte[] found = rows.get(ColumnFamily.V2, eventKey(index));
        if (found == null) {
            return null;
        }
        ByteBuffer row = ByteBuffer.wrap(found);
        Action action = ACTIONS.get(row.get());
        long time = row.getLong();
        V2Path path = new V2Path(ISO_8859_1.decode(field(row)).toString());
        V2Node node = node(path, field(row));
        return node.modifiedIndex() == index
                ? new V2Event(action, node, row.hasRemaining() ? node(path, row) : null, time)
                : null;
    }

    private static ByteBuffer field(ByteBuffer row) {
        int length = row.getInt();
        ByteBuffer field = row.slice(row.position(), length);
        row.position(row.position() + length);
        return field;
    }
}
