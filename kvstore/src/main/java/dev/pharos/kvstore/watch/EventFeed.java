package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.watch.AsyncHistoryReader.HistoryRead;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The events that are in memory, the history behind them, and the revision up to which synced watchers have been
 * served. Owned by the hub's thread.
 */
final class EventFeed {
    private static final int MAX_KEPT_READS = 8;

    final RecentEvents recent;
    final AsyncHistoryReader history;

    /**
     * The last reads of the history, the most recently used one first. Their watchers may need many turns, and the
     * reads of other tenants in between must not make them read again.
     */
    private final ArrayDeque<HistoryRead> reads = new ArrayDeque<>();

    /** All synced watchers have received the events up to this revision. */
    private long dispatched;

    EventFeed(RecentEvents recent, AsyncHistoryReader history) {
        this.recent = recent;
        this.history = history;
        this.dispatched = recent.newest();
    }

    long dispatched() {
        return dispatched;
    }

    void setDispatched(long revision) {
        dispatched = revision;
    }

    /** Returns the revision that readers see, which may be ahead of what the hub has received. */
    long current() {
        return Math.max(history.revision(), dispatched);
    }

    /** Returns whether the events of a revision are gone. */
    boolean isCompacted(long revision) {
        return revision < history.compactRevision() && !recent.hasAllSince(revision);
    }

    /** Returns a span with a dispatched revision, or null if the revision must be read from the history. */
    @Nullable
    EventSpan spanAt(long revision) {
        if (recent.hasAllSince(revision)) {
            return recent.spanAt(revision);
        }
        HistoryRead read = use(kept -> kept.span().contains(revision));
        return read == null ? null : read.span();
    }

    /** Finds a kept read, and marks it as the most recently used one. */
    private @Nullable HistoryRead use(Predicate<HistoryRead> matches) {
        for (Iterator<HistoryRead> kept = reads.iterator(); kept.hasNext(); ) {
            HistoryRead read = kept.next();
            if (matches.test(read)) {
                kept.remove();
                reads.addFirst(read);
                return read;
            }
        }
        return null;
    }

    /** Returns whether an event can be sent to a watcher of previous pairs without reading the history. */
    boolean knowsPrevious(Event event) {
        return !AsyncHistoryReader.mayHavePrevious(event)
                || recent.findPrevious(event).isPresent()
                || use(read -> read.hasPrevious(event)) != null;
    }

    /** Returns the previous pair of an event, which must be {@linkplain #knowsPrevious known}. */
    Optional<EncodedKeyValue> previous(Event event) {
        if (!AsyncHistoryReader.mayHavePrevious(event)) {
            return Optional.empty();
        }
        return recent.findPrevious(event)
                .or(() -> reads.stream()
                        .flatMap(read -> read.previous(event).stream())
                        .findFirst());
    }

    /**
     * Keeps a read until newer ones need its place, or until {@link #forgetReads}. Only a large read evicts a
     * large one, so that the ordinary reads of one tenant don't make another repeat it.
     */
    void keep(HistoryRead read) {
        long before = keptBytes();
        reads.addFirst(read);
        boolean isLarge = keptBytes() - before > history.ordinaryBytes();
        while (isLarge && reads.size() > 1 && keptBytes() > history.maxBytes()) {
            reads.removeLast();
        }
        if (reads.size() > MAX_KEPT_READS) {
            HistoryRead oldestOrdinary = reads.stream()
                    .skip(1)
                    .filter(kept -> kept.pairBytes() + kept.span().bytes() <= history.ordinaryBytes())
                    .reduce((newer, older) -> older)
                    .orElse(reads.getLast());
            reads.removeLastOccurrence(oldestOrdinary);
        }
    }

    private long keptBytes() {
        return reads.stream().mapToLong(HistoryRead::pairBytes).sum()
                + reads.stream()
                        .map(HistoryRead::span)
                        .distinct()
                        .mapToLong(EventSpan::bytes)
                        .sum();
    }

    boolean hasReads() {
        return !reads.isEmpty();
    }

    void forgetReads() {
        reads.clear();
    }
}
