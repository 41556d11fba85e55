package dev.pharos.recipes.cache;

import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.wire.value.Bytes;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.pcollections.TreePMap;

/**
 * An immutable view of all keys with a given prefix at one revision. Successive snapshots share their unchanged parts.
 */
public final class PrefixSnapshot {
    static final PrefixSnapshot EMPTY = new PrefixSnapshot(0, TreePMap.empty());

    private final long revision;
    private final TreePMap<Bytes, KeyValue> pairs;

    private PrefixSnapshot(long revision, TreePMap<Bytes, KeyValue> pairs) {
        this.revision = revision;
        this.pairs = pairs;
    }

    static PrefixSnapshot of(long revision, List<KeyValue> keyValues) {
        TreePMap<Bytes, KeyValue> pairs = TreePMap.empty();
        for (KeyValue pair : keyValues) {
            pairs = pairs.plus(pair.key(), pair);
        }
        return new PrefixSnapshot(revision, pairs);
    }

    /** Creates a snapshot from the current state that a watch starts with. */
    static PrefixSnapshot of(WatchBatch current) {
        return of(
                current.revision(),
                current.events().stream().map(WatchEvent::keyValue).toList());
    }

    PrefixSnapshot with(long newRevision, WatchEvent event) {
        Bytes key = event.keyValue().key();
        return new PrefixSnapshot(newRevision, event.isPut() ? pairs.plus(key, event.keyValue()) : pairs.minus(key));
    }

    /** Returns the store revision of this snapshot, or 0 if the cache has not received anything yet. */
    public long revision() {
        return revision;
    }

    public int size() {
        return pairs.size();
    }

    public Optional<KeyValue> get(String key) {
        return get(Bytes.fromUtf8(key));
    }

    public Optional<KeyValue> get(Bytes key) {
        return Optional.ofNullable(pairs.get(key));
    }

    /** Returns all key-value pairs, sorted by key. */
    public Collection<KeyValue> keyValues() {
        return pairs.values();
    }

    /** Returns the key-value pairs whose keys start with the given prefix, sorted by key. */
    public Collection<KeyValue> withPrefix(String prefix) {
        Bytes first = Bytes.fromUtf8(prefix);
        return pairs.tailMap(first).values().stream()
                .takeWhile(pair -> pair.key().startsWith(first))
                .toList();
    }

    @Override
    public String toString() {
        return size() + " keys at revision " + revision;
    }
}
