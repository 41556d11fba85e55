package dev.pharos.kvstore.v2store;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.pharos.runtime.text.JsonEscaping;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;

/** Writes events, listings and errors as the JSON of etcd's v2 API, with its order of fields. Not thread-safe. */
public final class V2Json {

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /** Spare room, so that the buffer doesn't grow for each short field. */
    private static final int SPARE_BYTES = 64;

    /** The limits for unsent responses count only their content. */
    private static final int MAX_UNUSED_BYTES = 1024;

    private static final byte[] EMPTY = {};

    private final Function<V2Path, ByteString> keyOf;

    /** The directories of a listing whose content isn't complete yet, the innermost first. */
    private final Deque<V2Node> open = new ArrayDeque<>(0);

    /** Whether the innermost directory has a child already. */
    private boolean hasChild;

    private byte[] out = EMPTY;
    private int size;

    /** Creates a writer of responses, which have the keys that clients see. */
    public V2Json() {
        this(V2Path::toKey);
    }

    V2Json(Function<V2Path, ByteString> keyOf) {
        this.keyOf = keyOf;
    }

    /** Returns what was written since the last call, in UTF-8. */
    public ByteString take() {
        ByteString written = out.length - size <= MAX_UNUSED_BYTES
                ? UnsafeByteOperations.unsafeWrap(out, 0, size)
                : ByteString.copyFrom(out, 0, size);
        out = EMPTY;
        size = 0;
        return written;
    }

    /** Writes an error. An explanation that isn't empty goes into a field that etcd doesn't have. */
    public V2Json error(V2Exception error, String explanation) {
        append("{\"errorCode\":" + error.code().number());
        text(",\"message\":", error.code().message());
        if (!error.detail().isEmpty()) {
            text(",\"cause\":", error.detail());
        }
        append(",\"index\":" + error.index());
        if (!explanation.isEmpty()) {
            text(",\"explanation\":", explanation);
        }
        append("}\n");
        return this;
    }

    public V2Json event(V2Event event) {
        reserve(event.sizeBytes());
        beginEvent(event);
        append(",\"node\":");
        begin(event.node(), !event.action().isRemoval(), event.time());
        end(event.node());
        if (event.previous() != null) {
            append(",\"prevNode\":");
            begin(event.previous(), true, event.time());
            end(event.previous());
        }
        append("}\n");
        return this;
    }

    /** Writes an event without its nodes. */
    public V2Json action(V2Event event) {
        beginEvent(event);
        append("}\n");
        return this;
    }

    private void beginEvent(V2Event event) {
        append("{\"action\":\"");
        append(event.action().label());
        append("\"");
    }

    /** Begins the response to a read. */
    public V2Json beginGet(V2Node node, long now) {
        reserve(node.sizeBytes());
        append("{\"action\":\"get\",\"node\":");
        push(node, now);
        return this;
    }

    /** Adds a page of a {@link V2Listing} to the response. */
    public V2Json content(List<V2Node> page, long now) {
        for (V2Node node : page) {
            while (!node.path().isBelow(open.element().path())) {
                pop();
            }
            append(hasChild ? "," : ",\"nodes\":[");
            push(node, now);
        }
        return this;
    }

    public V2Json endGet() {
        while (!open.isEmpty()) {
            pop();
        }
        append("}\n");
        return this;
    }

    private void push(V2Node node, long now) {
        begin(node, true, now);
        hasChild = !node.isDirectory();
        if (node.isDirectory()) {
            open.push(node);
        } else {
            end(node);
        }
    }

    private void pop() {
        append(hasChild ? "]" : "");
        end(open.pop());
        hasChild = true;
    }

    private void begin(V2Node node, boolean hasValue, long now) {
        ByteString key = keyOf.apply(node.path());
        if (key.isEmpty()) {
            append("{\"dir\":true");
            return;
        }
        text("{\"key\":", key);
        if (node.isDirectory()) {
            append(",\"dir\":true");
        } else if (hasValue) {
            text(",\"value\":", node.value());
        }
        if (node.expires()) {
            text(",\"expiration\":", time(node.expiration()));
            number(",\"ttl\":", secondsRoundedUp(node.expiration() - now));
        }
    }

    private void end(V2Node node) {
        number(",\"modifiedIndex\":", node.modifiedIndex());
        number(",\"createdIndex\":", node.createdIndex());
        append("}");
    }

    private static long secondsRoundedUp(long nanos) {
        return -Math.floorDiv(-nanos, NANOS_PER_SECOND);
    }

    /** Returns the time at which a node had this TTL left. */
    static long timeWithTtl(long expiration, long ttlSeconds) {
        return expiration - ttlSeconds * NANOS_PER_SECOND;
    }

    /** RFC 3339 in UTC, with as many digits of the fraction as are needed. */
    static String time(long nanos) {
        return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
                Instant.EPOCH.plusNanos(nanos).atOffset(ZoneOffset.UTC));
    }

    private void text(String before, String value) {
        text(before, ByteString.copyFromUtf8(value));
    }

    /** Most values need no escapes, and are copied without being decoded. */
    private void text(String before, ByteString value) {
        append(before);
        reserve(value.size() + 2);
        int start = size + 1;
        int end = start + value.size();
        value.copyTo(out, start);
        if (JsonEscaping.isPlain(out, start, end)) {
            out[size] = '"';
            out[end] = '"';
            size = end + 1;
        } else {
            byte[] quoted = JsonEscaping.GO.quote(value.toStringUtf8()).getBytes(StandardCharsets.UTF_8);
            reserve(quoted.length);
            System.arraycopy(quoted, 0, out, size, quoted.length);
            size += quoted.length;
        }
    }

    private void number(String before, long value) {
        if (value != 0) {
            append(before);
            append(Long.toString(value));
        }
    }

    // The method is deprecated because it ignores charsets, which makes it a plain copy for ASCII.
    @SuppressWarnings("deprecation")
    private void append(String ascii) {
        reserve(ascii.length());
        ascii.getBytes(0, ascii.length(), out, size);
        size += ascii.length();
    }

    private void reserve(int bytes) {
        if (out.length - size < bytes) {
            out = Arrays.copyOf(out, size + Math.max(size / 2, bytes + SPARE_BYTES));
        }
    }
}
