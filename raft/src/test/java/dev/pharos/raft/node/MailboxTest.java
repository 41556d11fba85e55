package dev.pharos.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MailboxTest {
    private static final int TIMEOUT_SECONDS = 20;

    private final Mailbox<Integer> mailbox = new Mailbox<>(2);

    @Test
    void items_come_out_in_the_order_in_which_they_went_in() {
        mailbox.offer(1);
        mailbox.offer(2);
        assertThat(drain(10)).containsExactly(1, 2);
        assertThat(mailbox.isEmpty()).isTrue();
    }

    @Test
    void full_mailbox_rejects_offers_but_not_puts() {
        assertThat(mailbox.offer(1)).isTrue();
        assertThat(mailbox.offer(2)).isTrue();
        assertThat(mailbox.offer(3)).isFalse();
        mailbox.put(4);
        assertThat(drain(10)).containsExactly(1, 2, 4);
        assertThat(mailbox.offer(5)).isTrue();
    }

    @Test
    void no_more_is_taken_out_than_asked_for() {
        mailbox.put(1);
        mailbox.put(2);
        mailbox.put(3);
        assertThat(drain(2)).containsExactly(1, 2);
        assertThat(drain(2)).containsExactly(3);
        assertThat(drain(2)).isEmpty();
    }

    @Test
    void closed_mailbox_takes_nothing_and_gives_out_the_rest() {
        mailbox.offer(1);
        mailbox.close();
        assertThat(mailbox.offer(2)).isFalse();
        mailbox.put(3);
        assertThat(mailbox.isExhausted()).isFalse();
        assertThat(drain(10)).containsExactly(1);
        assertThat(mailbox.isExhausted()).isTrue();
    }

    @Test
    void quiet_items_keep_their_order_and_respect_the_capacity() {
        assertThat(mailbox.offerQuietly(1)).isTrue();
        assertThat(mailbox.offer(2)).isTrue();
        assertThat(mailbox.offerQuietly(3)).isFalse();
        assertThat(drain(10)).containsExactly(1, 2);
        mailbox.close();
        assertThat(mailbox.offerQuietly(4)).isFalse();
    }

    @Test
    void the_consumer_is_woken_for_quiet_items_only_when_asked_to() {
        AtomicInteger wakeUps = new AtomicInteger();
        mailbox.setWakeUp(wakeUps::incrementAndGet);
        mailbox.wakeConsumer();
        mailbox.offerQuietly(1);
        assertThat(wakeUps).hasValue(0);
        mailbox.wakeConsumer();
        assertThat(wakeUps).hasValue(1);
    }

    @Test
    void nothing_is_lost_between_many_writers_and_one_reader() throws Exception {
        Mailbox<Integer> shared = new Mailbox<>(100);
        Semaphore wakeUps = new Semaphore(0);
        shared.setWakeUp(wakeUps::release);
        int writers = 4;
        int each = 5_000;
        List<CompletableFuture<Void>> writing = IntStream.range(0, writers)
                .mapToObj(writer -> CompletableFuture.runAsync(() -> {
                    for (int i = 0; i < each; i++) {
                        while (!shared.offer(writer * each + i)) {
                            Thread.onSpinWait();
                        }
                    }
                }))
                .toList();
        List<Integer> read = new ArrayList<>();
        while (read.size() < writers * each && wakeUps.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            shared.drainTo(read, 64);
        }
        assertThat(writing)
                .allSatisfy(writer -> assertThat(writer).succeedsWithin(Duration.ofSeconds(TIMEOUT_SECONDS)));
        for (int writer = 0; writer < writers; writer++) {
            int from = writer * each;
            assertThat(read.stream().filter(i -> i >= from && i < from + each))
                    .containsExactlyElementsOf(
                            IntStream.range(from, from + each).boxed().toList());
        }
    }

    private List<Integer> drain(int max) {
        List<Integer> drained = new ArrayList<>();
        mailbox.drainTo(drained, max);
        return drained;
    }
}
