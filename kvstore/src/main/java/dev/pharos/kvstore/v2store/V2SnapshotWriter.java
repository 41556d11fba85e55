package dev.pharos.kvstore.v2store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.V2MembershipJson;
import dev.pharos.runtime.text.JsonEscaping;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Writes the whole v2 store as the JSON that etcd 3.4 and 3.5 expect in a Raft snapshot: the members, the tree and the
 * history. {@link V2SnapshotReader} reads it.
 */
public final class V2SnapshotWriter {

    private static final int PAGE_BYTES = 1 << 20;
    private static final int HISTORY_OVERHEAD_BYTES = 8 * V2History.LENGTH;

    private final RowReader rows;
    private final int maxBytes;
    private final ByteString.Output out = ByteString.newOutput();

    private V2SnapshotWriter(RowReader rows, int maxBytes) {
        this.rows = rows;
        this.maxBytes = maxBytes;
    }

    /**
     * Returns the JSON for rows that don't change meanwhile.
     *
     * @throws IllegalStateException if it would be longer than {@code maxBytes}
     */
    public static byte[] json(RowReader rows, ClusterState cluster, int maxBytes) {
        V2SnapshotWriter writer = new V2SnapshotWriter(rows, maxBytes);
        writer.writeStore(cluster);
        return writer.out.toByteString().toByteArray();
    }

    private void writeStore(ClusterState cluster) {
        V2Rows.Counter counter = V2Rows.Counter.read(rows);
        write("{\"Root\":" + fields(V2Node.directory(V2Path.ROOT, 0)) + "{\"0\":");
        write(V2MembershipJson.clusterDirectory(cluster).toString());
        writeTree(V2Path.KEYS);
        writeTree(V2Path.AUTH);
        write("}},\"WatcherHub\":{\"EventHistory\":");
        writeHistory(counter);
        write("},\"CurrentIndex\":" + counter.index() + ",\"CurrentVersion\":2}");
    }

    private void writeTree(V2Path top) {
        V2Node directory = V2Rows.findNode(rows, top);
        if (directory == null) {
            return;
        }
        Deque<V2Path> open = new ArrayDeque<>();
        boolean hasSibling = writeNode(directory, true, open);
        V2Listing content = new V2Listing(rows, new V2Store.Found(directory, 0), V2Listing.Scope.ALL, () -> {});
        while (!content.isComplete()) {
            for (V2Node node : content.nextPage(PAGE_BYTES)) {
                for (; !node.path().isBelow(open.element()); open.pop()) {
                    write("}}");
                    hasSibling = true;
                }
                hasSibling = writeNode(node, hasSibling, open);
            }
        }
        write("}}".repeat(open.size()));
    }

    /** Writes a key, or opens a directory. Returns whether the next node follows a sibling. */
    private boolean writeNode(V2Node node, boolean hasSibling, Deque<V2Path> open) {
        write((hasSibling ? "," : "") + JsonEscaping.GO.quote(node.path().name()) + ":" + fields(node));
        write(node.isDirectory() ? "{" : "null}");
        if (node.isDirectory()) {
            open.push(node.path());
        }
        return !node.isDirectory();
    }

    /** Returns the start of a node, up to the value of its field {@code Children}. */
    private static String fields(V2Node node) {
        return "{\"Path\":" + JsonEscaping.GO.quote(node.path().toBytes().toStringUtf8())
                + ",\"CreatedIndex\":" + node.createdIndex()
                + ",\"ModifiedIndex\":" + node.modifiedIndex()
                + (node.expires() ? ",\"ExpireTime\":\"" + V2Json.time(node.expiration()) + "\"" : "")
                + ",\"Value\":" + JsonEscaping.GO.quote(node.value().toStringUtf8())
                + ",\"Children\":";
    }

    /** etcd finds an event by its offset from the first event, so every index needs an event. */
    private void writeHistory(V2Rows.Counter counter) {
        long lastIndex = counter.index();
        long firstIndex = firstIndexThatFits(counter);
        long size = lastIndex - firstIndex + 1;

        write("{\"Queue\":{\"Events\":[");
        for (long index = firstIndex; index < firstIndex + V2History.LENGTH; index++) {
            write(index == firstIndex ? "" : ",");
            write(index > lastIndex ? "null" : eventJson(index));
        }
        write("],\"Size\":" + size + ",\"Front\":0,\"Back\":" + size % V2History.LENGTH);
        write(",\"Capacity\":" + V2History.LENGTH + "},\"StartIndex\":" + firstIndex);
        write(",\"LastIndex\":" + lastIndex + "}");
    }

    /** A shorter history only makes watchers read their keys again, so it never prevents a snapshot. */
    private long firstIndexThatFits(V2Rows.Counter counter) {
        long room = (long) maxBytes - out.size() - HISTORY_OVERHEAD_BYTES;
        long first = counter.index() + 1;
        while (first > counter.firstEventIndex()
                && (room -= eventJson(first - 1).getBytes(UTF_8).length) >= 0) {
            first--;
        }
        return first;
    }

    private String eventJson(long index) {
        return new V2Json(V2Path::toBytes).event(eventAt(index)).take().toStringUtf8();
    }

    /** A change that watchers don't see is written as one of the cluster's directory, which no client can watch. */
    private V2Event eventAt(long index) {
        V2Event event = V2Rows.findEvent(rows, index);
        return event != null
                ? event
                : new V2Event(V2Event.Action.SET, V2Node.directory(V2Path.CLUSTER, index), null, 0);
    }

    private void write(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        if (out.size() + (long) bytes.length > maxBytes) {
            throw new IllegalStateException(
                    "the v2 keys do not fit into a snapshot for etcd 3.4 or 3.5, which is limited to "
                            + (maxBytes >> 20) + " MiB on this member; delete v2 keys, or increase PHAROS_HEAP");
        }
        out.write(bytes, 0, bytes.length);
    }
}
