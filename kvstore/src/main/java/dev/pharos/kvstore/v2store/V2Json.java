package dev.pharos.kvstore.v2store;

import com.google.protobuf.ByteString;
import dev.pharos.wire.text.JsonEscaping;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;

/** Writes events, listings and errors as the JSON of etcd's v2 API, with its order of fields. Not thread-safe. */
public final class V2Json {

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private final StringBuilder out = new StringBuilder(256);
    private final Function<V2Path, ByteString> keyOf;

    /** The directories of a listing whose content isn't complete yet, the innermost first. */
    private final Deque<V2Node> open = new ArrayDeque<>();

    /** Whether the innermost directory has a child already. */
    private boolean hasChild;

    /** Creates a writer of responses, which have the keys that clients see. */
    public V2Json() {
        this(V2Path::toKey);
    }

    V2Json(Function<V2Path, ByteString> keyOf) {
        this.keyOf = keyOf;
    }

    /** Returns what was written since the last call. */
    public String take() {
        String text = out.toString();
        out.setLength(0);
        return text;
    }

    /** Writes an error. An explanation that isn't empty goes into a field that etcd doesn't have. */
    public V2Json error(V2Exception error, String explanation) {
        out.append("{\"errorCode\":").append(error.code().number());
        text(",\"message\":", error.code().message());
        if (!error.detail().isEmpty()) {
            text(",\"cause\":", error.detail());
        }
        out.append(",\"index\":").append(error.index());
        if (!explanation.isEmpty()) {
            text(",\"explanation\":", explanation);
        }
        out.append("}\n");
        return this;
    }

    public V2Json event(V2Event event) {
        text("{\"action\":", event.action().label());
        out.append(",\"node\":");
        begin(event.node(), !event.action().isRemoval(), event.time());
        end(event.node());
        if (event.previous() != null) {
            out.append(",\"prevNode\":");
            begin(event.previous(), true, event.time());
            end(event.previous());
        }
        out.append("}\n");
        return this;
    }

    /** Writes an event without its nodes. */
    public V2Json action(V2Event event) {
        text("{\"action\":", event.action().label());
        out.append("}\n");
        return this;
    }

    /** Begins the response to a read. */
    public V2Json beginGet(V2Node node, long now) {
        out.append("{\"action\":\"get\",\"node\":");
        push(node, now);
        return this;
    }

    /** Adds a page of a {@link V2Listing} to the response. */
    public V2Json content(List<V2Node> page, long now) {
        for (V2Node node : page) {
            while (!node.path().isBelow(open.element().path())) {
                pop();
            }
            out.append(hasChild ? "," : ",\"nodes\":[");
            push(node, now);
        }
        return this;
    }

    public V2Json endGet() {
        while (!open.isEmpty()) {
            pop();
        }
        out.append("}\n");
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
        out.append(hasChild ? "]" : "");
        end(open.pop());
        hasChild = true;
    }

    private void begin(V2Node node, boolean hasValue, long now) {
        ByteString key = keyOf.apply(node.path());
        if (key.isEmpty()) {
            out.append("{\"dir\":true");
            return;
        }
        text("{\"key\":", key.toStringUtf8());
        if (node.isDirectory()) {
            out.append(",\"dir\":true");
        } else if (hasValue) {
            text(",\"value\":", node.value().toStringUtf8());
        }
        if (node.expires()) {
            text(",\"expiration\":", time(node.expiration()));
            number(",\"ttl\":", secondsRoundedUp(node.expiration() - now));
        }
    }

    private void end(V2Node node) {
        number(",\"modifiedIndex\":", node.modifiedIndex());
        number(",\"createdIndex\":", node.createdIndex());
        out.append('}');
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
        JsonEscaping.GO.appendQuoted(out.append(before), value);
    }

    private void number(String before, long value) {
        if (value != 0) {
            out.append(before).append(value);
        }
    }
}
