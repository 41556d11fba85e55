package dev.pharos.kvstore.v2store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowBatch;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** Fills an empty store with the v2 tree and its history from the JSON in a Raft snapshot of etcd 3.4 or 3.5. */
public final class V2SnapshotReader {

    private static final int BATCH_BYTES = 1 << 20;

    /** Go's time without a value. */
    private static final String NO_TIME = "0001-01-01T00:00:00Z";

    private final JsonReader in;
    private final Backend backend;
    private final RowBatch batch;
    private long index;
    private long historyStart;
    private boolean isUsed;

    /** The fields of a node that have been read so far. */
    private static final class Fields {
        V2Path path = V2Path.ROOT;
        boolean isDirectory;
        ByteString value = ByteString.EMPTY;
        long createdIndex;
        long modifiedIndex;
        long expiration;
    }

    private V2SnapshotReader(byte[] json, Backend backend) {
        this.in = new JsonReader(new InputStreamReader(new ByteArrayInputStream(json), UTF_8));
        this.backend = backend;
        this.batch = backend.newBatch();
        // Two levels for each directory. They are read without recursion.
        in.setNestingLimit(Integer.MAX_VALUE);
    }

    /** Writes the rows; throws a {@link RuntimeException} if the JSON isn't a v2 store. */
    public static void read(byte[] json, Backend backend) {
        try {
            new V2SnapshotReader(json, backend).readStore();
        } catch (IOException malformed) {
            throw new IllegalArgumentException("the v2 store is not valid JSON: " + malformed.getMessage(), malformed);
        }
    }

    private void readStore() throws IOException {
        readObject();
        put(V2Rows.INDEX, new V2Rows.Counter(index, isUsed, historyStart).toRow());
        backend.write(batch);
    }

    private void readObject() throws IOException {
        in.beginObject();
        while (in.hasNext()) {
            switch (in.nextName()) {
                case "Root" -> readTree();
                case "CurrentIndex" -> index = in.nextLong();
                case "WatcherHub", "EventHistory", "Queue" -> readObject();
                case "StartIndex" -> historyStart = in.nextLong();
                case "Events" -> readEvents();
                default -> in.skipValue();
            }
        }
        in.endObject();
    }

    private void readTree() throws IOException {
        Deque<Fields> open = new ArrayDeque<>();
        in.beginObject();
        open.push(new Fields());
        while (!open.isEmpty()) {
            if (in.hasNext()) {
                readField(open);
            } else {
                in.endObject();
                save(open.pop());
                if (!open.isEmpty()) {
                    beginNextChild(open);
                }
            }
        }
    }

    private void readField(Deque<Fields> open) throws IOException {
        Fields node = open.element();
        switch (in.nextName()) {
            case "Path" -> node.path = path(in.nextString());
            case "Value" -> node.value = ByteString.copyFromUtf8(in.nextString());
            case "CreatedIndex" -> node.createdIndex = in.nextLong();
            case "ModifiedIndex" -> node.modifiedIndex = in.nextLong();
            case "ExpireTime" -> node.expiration = time(in.nextString());
            case "Children" -> {
                node.isDirectory = in.peek() != JsonToken.NULL;
                if (node.isDirectory) {
                    in.beginObject();
                    beginNextChild(open);
                } else {
                    in.nextNull();
                }
            }
            default -> in.skipValue();
        }
    }

    /** Enters the next child of a directory, or leaves the list of its children. */
    private void beginNextChild(Deque<Fields> open) throws IOException {
        if (in.hasNext()) {
            // Skips the name, which the path repeats.
            in.skipValue();
            in.beginObject();
            open.push(new Fields());
        } else {
            in.endObject();
        }
    }

    private void save(Fields node) {
        if (isStored(node.path)) {
            isUsed = true;
            V2Rows.write(
                    new V2Node(
                            node.path,
                            node.isDirectory,
                            node.value,
                            node.createdIndex,
                            node.modifiedIndex,
                            node.expiration),
                    this::put);
        }
    }

    private static boolean isStored(V2Path path) {
        return !path.isBuiltIn() && !path.isBelow(V2Path.CLUSTER);
    }

    private void readEvents() throws IOException {
        in.beginArray();
        while (in.hasNext()) {
            if (JsonParser.parseReader(in) instanceof JsonObject json) {
                V2Event event = event(json);
                if (isStored(event.node().path())) {
                    isUsed = true;
                    if (!isTrue(json, "refresh")) {
                        V2Rows.write(event, this::put);
                    }
                }
            }
        }
        in.endArray();
    }

    private static V2Event event(JsonObject json) {
        String label = json.get("action").getAsString();
        V2Event.Action action = V2Event.Action.labelled(label)
                .orElseThrow(() -> new IllegalArgumentException("the v2 history has the unknown action " + label));
        JsonObject node = json.getAsJsonObject("node");
        JsonObject previous = json.getAsJsonObject("prevNode");
        JsonObject timed = previous == null || node.has("expiration") ? node : previous;
        long time = V2Json.timeWithTtl(node(timed).expiration(), number(timed, "ttl"));
        return new V2Event(action, node(node), previous == null ? null : node(previous), time);
    }

    private static V2Node node(JsonObject json) {
        return new V2Node(
                path(json.get("key").getAsString()),
                isTrue(json, "dir"),
                ByteString.copyFromUtf8(
                        field(json, "value").map(JsonElement::getAsString).orElse("")),
                number(json, "createdIndex"),
                number(json, "modifiedIndex"),
                time(field(json, "expiration").map(JsonElement::getAsString).orElse(NO_TIME)));
    }

    private static Optional<JsonElement> field(JsonObject json, String name) {
        return Optional.ofNullable(json.get(name));
    }

    private static boolean isTrue(JsonObject json, String name) {
        return field(json, name).map(JsonElement::getAsBoolean).orElse(false);
    }

    private static long number(JsonObject json, String name) {
        return field(json, name).map(JsonElement::getAsLong).orElse(0L);
    }

    private static V2Path path(String text) {
        return V2Path.ROOT.resolve(text);
    }

    private static long time(String text) {
        return text.equals(NO_TIME)
                ? V2Node.PERMANENT
                : ChronoUnit.NANOS.between(
                        Instant.EPOCH, OffsetDateTime.parse(text).toInstant());
    }

    private void put(byte[] key, byte[] row) {
        batch.put(ColumnFamily.V2, key, row);
        if (batch.byteCount() >= BATCH_BYTES) {
            backend.write(batch);
            batch.clear();
        }
    }
}
