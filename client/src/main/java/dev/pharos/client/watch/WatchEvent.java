package dev.pharos.client.watch;

import dev.pharos.client.internal.Namespace;
import dev.pharos.client.model.KeyValue;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.value.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * An event that reports that a key was written or deleted.
 *
 * @param keyValue the new state. For a deletion, it contains only the key and the revision of the deletion.
 * @param previous the previous state, if it was requested and is known
 */
public record WatchEvent(Type type, KeyValue keyValue, Optional<KeyValue> previous) {
    /** The type of a change. */
    public enum Type {
        PUT,
        DELETE
    }

    static WatchEvent of(Event event, Namespace namespace) {
        return new WatchEvent(
                event.getType() == Event.EventType.PUT ? Type.PUT : Type.DELETE,
                namespace.removePrefix(event.getKv()),
                event.hasPrevKv() ? Optional.of(namespace.removePrefix(event.getPrevKv())) : Optional.empty());
    }

    /** Converts keys to put events, sorted by revision. */
    static List<WatchEvent> puts(List<KeyValue> entries) {
        return entries.stream()
                .sorted(Comparator.comparingLong(KeyValue::modRevision))
                .map(entry -> new WatchEvent(Type.PUT, entry, Optional.empty()))
                .toList();
    }

    /** @param revision a revision at which the key no longer existed; the actual one is unknown */
    static WatchEvent delete(Bytes key, long revision) {
        return new WatchEvent(Type.DELETE, new KeyValue(key, Bytes.EMPTY, 0, revision, 0, 0), Optional.empty());
    }

    public Bytes key() {
        return keyValue.key();
    }

    /** Whether a put created the key. */
    boolean isCreation() {
        return isPut() && keyValue.version() == 1;
    }

    public boolean isPut() {
        return type == Type.PUT;
    }

    public boolean isDelete() {
        return type == Type.DELETE;
    }
}
