package dev.pharos.kvstore.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.watch.MemoryHistory.Change;
import dev.pharos.kvstore.watch.WatchHubOptions.ReadLimit;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecentEventsTest {
    private static final ReadLimit ALL = new ReadLimit(1_000_000, 1L << 40);

    private final MemoryHistory history = new MemoryHistory();

    private static List<Long> revisions(EventSpan span) {
        return span.events().stream().map(Event::revision).toList();
    }

    @Test
    void events_are_found_from_any_revision_on() {
        RecentEvents recent = new RecentEvents(1 << 20, ALL, 1);
        for (int i = 0; i < 100; i++) {
            recent.add(history.txn(Change.put("a", "" + i), Change.put("b", "" + i)));
        }
        for (long from = 2; from <= 101; from++) {
            EventSpan span = recent.spanAt(from).between(from, 101);
            assertThat(span.from()).isEqualTo(from);
            assertThat(span.through()).isEqualTo(101);
            assertThat(span.events()).hasSize((int) (2 * (102 - from)));
            assertThat(span.events().get(0).revision()).isEqualTo(from);
        }
    }

    @Test
    void a_span_respects_the_limits_but_never_splits_a_revision() {
        RecentEvents byEvents = new RecentEvents(1 << 20, new ReadLimit(7, 1 << 20), 1);
        RecentEvents byBytes = new RecentEvents(1 << 20, new ReadLimit(100, 1), 1);
        for (int i = 0; i < 10; i++) {
            ChangeBatch batch = history.txn(Change.put("a", "" + i), Change.put("b", "" + i), Change.put("c", "" + i));
            byEvents.add(batch);
            byBytes.add(batch);
        }
        assertThat(revisions(byEvents.spanAt(4))).containsExactly(4L, 4L, 4L, 5L, 5L, 5L);
        assertThat(byEvents.spanAt(4).through()).isEqualTo(5);
        assertThat(revisions(byBytes.spanAt(4))).containsExactly(4L, 4L, 4L);
    }

    @Test
    void old_revisions_are_evicted_and_the_newest_batch_always_stays() {
        RecentEvents recent = new RecentEvents(3_000, ALL, 1);
        for (int i = 0; i < 1000; i++) {
            recent.add(history.txn(Change.put("a", "" + i), Change.put("b", "" + i)));
            assertThat(recent.bytes()).isLessThanOrEqualTo(3_000);
        }
        assertThat(recent.hasAllSince(1000)).isTrue();
        assertThat(recent.hasAllSince(995)).isFalse();

        ChangeBatch large = history.put("a", "v".repeat(10_000));
        recent.add(large);
        assertThat(recent.hasAllSince(large.revision() - 1)).isFalse();
        assertThat(revisions(recent.spanAt(large.revision()))).containsExactly(large.revision());
    }

    @Test
    void previous_pairs_are_found_until_they_are_evicted() {
        RecentEvents recent = new RecentEvents(1 << 20, ALL, 1);
        ChangeBatch first = history.put("a", "v");
        ChangeBatch second = history.put("a", "w");
        recent.add(first);
        recent.add(second);
        assertThat(recent.findPrevious(second.events().get(0)))
                .contains(first.events().get(0).kv());

        recent.reset(3);
        assertThat(recent.findPrevious(second.events().get(0))).isEmpty();
        assertThat(recent.bytes()).isZero();
        assertThat(recent.hasAllSince(3)).isFalse();
        assertThat(recent.hasAllSince(4)).isTrue();
    }

    @Test
    void a_full_queue_drops_its_content_and_reports_it() {
        ChangeBatchQueue batchQueue = new ChangeBatchQueue(3, 1 << 20);
        for (int i = 0; i < 4; i++) {
            batchQueue.put(history.put("a", "" + i));
        }
        ChangeBatch next = history.put("a", "next");
        batchQueue.put(next);
        ChangeBatchQueue.PendingBatches batches = batchQueue.drain();
        assertThat(batches.lostThrough()).isEqualTo(5);
        assertThat(batches.batches()).containsExactly(next);
        assertThat(batchQueue.drain().isEmpty()).isTrue();
    }

    @Test
    void the_queue_is_also_limited_by_bytes() {
        ChangeBatchQueue batchQueue = new ChangeBatchQueue(1000, 500);
        batchQueue.put(history.put("a", "v".repeat(300)));
        batchQueue.put(history.put("a", "v".repeat(300)));
        assertThat(batchQueue.drain()).isEqualTo(new ChangeBatchQueue.PendingBatches(3, List.of()));
    }
}
