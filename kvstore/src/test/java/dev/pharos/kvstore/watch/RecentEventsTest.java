package dev.pharos.kvstore.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.watch.MemoryHistory.Change;
import dev.pharos.kvstore.watch.RecentEvents.EventSpan;
import dev.pharos.kvstore.watch.WatchHubOptions.ReadLimit;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RecentEventsTest {
    private static final ReadLimit ALL = new ReadLimit(1_000_000, 1L << 40);

    private final MemoryHistory history = new MemoryHistory();

    private static List<Long> revisions(EventSpan span) {
        return span.events().stream().map(SharedEvent::revision).toList();
    }

    @Test
    void events_are_found_from_any_revision_on() {
        RecentEvents recent = new RecentEvents(1 << 20, 1);
        for (int i = 0; i < 100; i++) {
            recent.add(history.txn(Change.put("a", "" + i), Change.put("b", "" + i)));
        }
        for (long from = 2; from <= 101; from++) {
            EventSpan span = recent.read(from, ALL);
            assertThat(span.from()).isEqualTo(from);
            assertThat(span.through()).isEqualTo(101);
            assertThat(span.events()).hasSize((int) (2 * (102 - from)));
            assertThat(span.events().get(0).revision()).isEqualTo(from);
        }
        assertThat(recent.eventsAfter(99)).isEqualTo(4);
    }

    @Test
    void a_span_respects_the_limits_but_never_splits_a_revision() {
        RecentEvents recent = new RecentEvents(1 << 20, 1);
        for (int i = 0; i < 10; i++) {
            recent.add(history.txn(Change.put("a", "" + i), Change.put("b", "" + i), Change.put("c", "" + i)));
        }
        EventSpan span = recent.read(4, new ReadLimit(4, 1 << 20));
        assertThat(revisions(span)).containsExactly(4L, 4L, 4L, 5L, 5L, 5L);
        assertThat(span.through()).isEqualTo(5);
        assertThat(recent.read(4, new ReadLimit(100, 1)).through()).isEqualTo(4);
    }

    @Test
    void old_revisions_are_evicted_and_the_newest_batch_always_stays() {
        RecentEvents recent = new RecentEvents(3_000, 1);
        for (int i = 0; i < 1000; i++) {
            recent.add(history.txn(Change.put("a", "" + i), Change.put("b", "" + i)));
            assertThat(recent.bytes()).isLessThanOrEqualTo(3_000);
        }
        assertThat(recent.hasAllSince(1001)).isTrue();
        assertThat(recent.hasAllSince(900)).isFalse();
        assertThat(recent.count()).isBetween(4, 12);

        ChangeBatch large = history.put("a", "v".repeat(10_000));
        recent.add(large);
        assertThat(recent.count()).isEqualTo(1);
        assertThat(revisions(recent.read(large.revision(), ALL))).containsExactly(large.revision());
    }

    @Test
    void previous_pairs_count_for_the_memory_limit() {
        RecentEvents recent = new RecentEvents(1 << 20, 1);
        recent.add(history.put("a", "v".repeat(100)));
        recent.add(history.put("a", "w".repeat(100)));
        long before = recent.bytes();
        SharedEvent second = recent.read(3, ALL).events().get(0);
        assertThat(second.needsPrevious()).isTrue();
        assertThat(recent.findPrevious(second)).isTrue();
        assertThat(second.needsPrevious()).isFalse();
        assertThat(recent.bytes()).isGreaterThan(before + 200);

        SharedEvent stranger = new SharedEvent(second.event());
        long now = recent.bytes();
        recent.setPrevious(stranger, Optional.empty());
        assertThat(recent.bytes()).isEqualTo(now);

        recent.reset(3);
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

    @Test
    void an_event_is_encoded_once() {
        SharedEvent event = new SharedEvent(history.put("a", "1").events().get(0));
        assertThat(event.encoded()).isSameAs(event.encoded());
        assertThat(event.encodedWithPrevious(0))
                .as("a create event has nothing before it")
                .isSameAs(event.encoded());
    }
}
