package dev.pharos.server.api.console.page;

import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The page of the keys: one level of the tree, and one key with its history. */
final class KeysPage {
    private static final int MAX_ENTRIES = 200;
    private static final int MAX_VERSIONS = 50;

    private final PageRequest request;
    private final KeyReader keys;
    private final Bytes prefix;
    private final List<JsonBuilder> entries = new ArrayList<>();

    private KeysPage(PageRequest request) {
        this.request = request;
        this.keys = request.keys();
        this.prefix = request.key("prefix");
    }

    static JsonBuilder render(PageRequest request) {
        KeysPage page = new KeysPage(request);
        Optional<Bytes> next = page.listLevel();
        JsonBuilder json = new JsonBuilder()
                .with("entries", page.entries)
                .with("next", next.map(request::show))
                .with("count", page.keys.count(KeyRange.prefix(page.prefix)));
        Bytes key = request.key("key");
        return key.isEmpty() ? json : json.with("key", page.describe(key));
    }

    /** Returns the keys with the request's prefix, from its parameter {@code from} on. */
    static KeyRange requestedRange(PageRequest request) {
        KeyRange range = KeyRange.prefix(request.key("prefix"));
        Bytes from = request.key("from");
        return from.compareTo(range.key()) > 0 ? KeyRange.from(from, range.rangeEnd()) : range;
    }

    /**
     * Lists the keys and sub-prefixes directly below the prefix. It skips each sub-prefix with one index lookup,
     * regardless of the number of keys under it.
     *
     * @return the key at which the listing continues
     */
    private Optional<Bytes> listLevel() {
        KeyRange rest = requestedRange(request);
        Map<Bytes, JsonBuilder> subPrefixes = new LinkedHashMap<>();
        Optional<Bytes> next = keys.walk(rest, entry -> !keys.exists(entry));
        while (next.isPresent() && entries.size() < MAX_ENTRIES && !request.isFull() && !keys.isOutOfTime()) {
            Optional<Bytes> subPrefix = subPrefixOf(next.get());
            JsonBuilder entry = new JsonBuilder()
                    .with(subPrefix.isPresent() ? "prefix" : "key", request.show(subPrefix.orElse(next.get())));
            entries.add(entry);
            subPrefix.ifPresent(name -> subPrefixes.put(name, entry));
            rest = KeyRange.from(
                    subPrefix.map(KeyRange::prefixEnd).orElse(next.get().successor()), rest.rangeEnd());
            next = keys.walk(rest, following -> !keys.exists(following));
        }
        subPrefixes.forEach((subPrefix, entry) -> entry.with("count", keys.count(KeyRange.prefix(subPrefix))));
        return next;
    }

    private Optional<Bytes> subPrefixOf(Bytes key) {
        for (int i = prefix.length(); i < key.length(); i++) {
            if (key.byteAt(i) == '/') {
                return Optional.of(key.slice(0, i + 1));
            }
        }
        return Optional.empty();
    }

    private JsonBuilder describe(Bytes key) {
        List<Event> history = keys.changes(KeyRange.single(key), MAX_VERSIONS);
        OptionalLong wanted = request.number("version");
        Optional<Event> version = history.stream()
                .filter(change -> wanted.equals(OptionalLong.of(change.revision())))
                .findFirst();
        boolean hasOlder =
                !history.isEmpty() && history.get(history.size() - 1).previous().isPresent();
        return new JsonBuilder()
                .with("key", request.show(key))
                .with("isReadable", request.viewer().may(Access.READ, KeyRange.single(key)))
                .with("isWritable", request.viewer().mayWrite(key))
                .with("current", keys.get(key).map(this::describe))
                .with("history", history.stream().map(this::summarize).toList())
                .with("hasOlderHistory", hasOlder)
                .with(
                        "version",
                        version.map(change -> summarize(change)
                                .with("value", base64(change.kv().value()))
                                .with("previousValue", keys.before(change).map(pair -> base64(pair.value())))));
    }

    private JsonBuilder describe(EncodedKeyValue pair) {
        return new JsonBuilder()
                .with("value", base64(pair.value()))
                .with("version", pair.version())
                .with("createRevision", pair.createRevision())
                .with("createTime", request.timeOf(pair.createRevision()))
                .with("modRevision", pair.modRevision())
                .with("modTime", request.timeOf(pair.modRevision()))
                .with("lease", Optional.of(pair.lease()).filter(id -> id != 0).map(LeaseExpiries::text));
    }

    private JsonBuilder summarize(Event change) {
        return new JsonBuilder()
                .with("revision", change.revision())
                .with("time", request.timeOf(change.revision()))
                .with("change", kindOf(change))
                .with("size", change.kv().value().length());
    }

    static String kindOf(Event change) {
        if (change.kind() == Event.Kind.DELETE) {
            return "deleted";
        }
        return change.isCreate() ? "created" : "changed";
    }

    private static String base64(Bytes value) {
        return Base64.getEncoder().encodeToString(value.toByteArray());
    }
}
