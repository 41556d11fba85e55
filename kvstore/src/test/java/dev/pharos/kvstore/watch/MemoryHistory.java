package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.EncodedKeyValue.Metadata;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.model.EventHistory;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An in-memory store that records its own history and can be compacted. Guarded by its own lock. */
public final class MemoryHistory implements EventHistory {
    /** How many previous pairs have been read. */
    int lookups;

    private final List<Event> events = new ArrayList<>();
    private final Map<Bytes, Event> latest = new HashMap<>();
    private long revision = 1;
    private long compactRevision;
    private long reads;

    /** A change in a transaction; a missing value means a delete. */
    public record Change(Bytes key, Optional<Bytes> value) {
        public static Change put(String key, String value) {
            return new Change(Bytes.fromUtf8(key), Optional.of(Bytes.fromUtf8(value)));
        }

        public static Change delete(String key) {
            return new Change(Bytes.fromUtf8(key), Optional.empty());
        }
    }

    public ChangeBatch put(String key, String value) {
        return txn(Change.put(key, value));
    }

    public ChangeBatch delete(String key) {
        return txn(Change.delete(key));
    }

    /** Applies all changes in one revision. Deleting a missing key is not a change. */
    public synchronized ChangeBatch txn(Change... changes) {
        List<Event> news = new ArrayList<>();
        for (Change change : changes) {
            Event before = latest.get(change.key());
            boolean there = before != null && before.kind() == Kind.PUT;
            if (change.value().isPresent() || there) {
                Event event = event(change, there ? before : null, news.size());
                news.add(event);
                latest.put(change.key(), event);
            }
        }
        if (!news.isEmpty()) {
            revision++;
            events.addAll(news);
        }
        return new ChangeBatch(revision, List.copyOf(news));
    }

    private Event event(Change change, Event before, int sub) {
        long now = revision + 1;
        SubRevision subRevision = before == null ? SubRevision.NONE : new SubRevision(before.revision(), before.sub());
        if (change.value().isEmpty()) {
            EncodedKeyValue kv = EncodedKeyValue.of(change.key(), Bytes.EMPTY, new Metadata(0, now, 0, 0));
            return new Event(Kind.DELETE, now, sub, kv, subRevision);
        }
        long created = before == null ? now : before.kv().createRevision();
        long version = before == null ? 1 : before.kv().version() + 1;
        EncodedKeyValue kv =
                EncodedKeyValue.of(change.key(), change.value().get(), new Metadata(created, now, version, 0));
        return new Event(Kind.PUT, now, sub, kv, subRevision);
    }

    public synchronized void compact(long atRevision) {
        compactRevision = Math.max(compactRevision, Math.min(atRevision, revision));
    }

    /** All events, including compacted ones. */
    public synchronized List<Event> everything() {
        return List.copyOf(events);
    }

    /** The number of reads so far. */
    public synchronized long reads() {
        return reads;
    }

    @Override
    public synchronized long revision() {
        return revision;
    }

    @Override
    public synchronized long compactRevision() {
        return compactRevision;
    }

    @Override
    public synchronized Page read(long fromRevision, int maxEvents, long maxBytes) {
        if (fromRevision < compactRevision) {
            throw new RequestRejectedException(EtcdError.COMPACTED);
        }
        reads++;
        List<Event> page = new ArrayList<>();
        long bytes = 0;
        for (Event event : events) {
            if (event.revision() < fromRevision) {
                continue;
            }
            boolean full = page.size() >= maxEvents || bytes >= maxBytes;
            if (full && page.get(page.size() - 1).revision() != event.revision()) {
                return new Page(page, event.revision() - 1);
            }
            page.add(event);
            bytes += event.kv().encoded().length();
        }
        return new Page(page, revision);
    }

    @Override
    public synchronized Optional<EncodedKeyValue> previous(Event event) {
        lookups++;
        // A compaction keeps the previous pair only for events after the compact revision.
        if (!event.previous().isPresent() || event.revision() <= compactRevision) {
            return Optional.empty();
        }
        return events.stream()
                .filter(one -> one.revision() == event.previous().revision()
                        && one.sub() == event.previous().sub())
                .map(Event::kv)
                .findFirst();
    }
}
