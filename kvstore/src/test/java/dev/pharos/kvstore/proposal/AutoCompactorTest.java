package dev.pharos.kvstore.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.proposal.AutoCompactor.PeriodicCompactor;
import dev.pharos.kvstore.proposal.AutoCompactor.RevisionCompactor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The time is a number; each compactor is called at its own interval. */
class AutoCompactorTest {
    private static final long MINUTE = Duration.ofMinutes(1).toMillis();
    private static final long HOUR = Duration.ofHours(1).toMillis();

    @Test
    void revision_compaction_keeps_a_fixed_number_of_revisions() {
        RevisionCompactor compactor = new RevisionCompactor(100);

        assertThat(compactor.intervalMillis()).isEqualTo(5 * MINUTE);
        assertThat(compactor.due(0, 100)).isEmpty();
        assertThat(compactor.due(0, 150)).hasValue(50);
    }

    @Test
    void revision_compaction_is_not_repeated_unless_it_failed() {
        RevisionCompactor compactor = new RevisionCompactor(100);

        assertThat(compactor.due(0, 150)).hasValue(50);
        assertThat(compactor.due(0, 150)).hasValue(50);
        compactor.compacted(50);
        assertThat(compactor.due(0, 150)).isEmpty();
        assertThat(compactor.due(0, 151)).hasValue(51);
    }

    @Test
    void periodic_compaction_uses_the_revision_of_one_period_ago() {
        assertThat(run(10 * MINUTE, 1, 35)).containsExactly("11: 1", "21: 11", "31: 21");
    }

    @Test
    void compactions_with_a_long_period_run_every_hour() {
        assertThat(run(2 * HOUR, 1, 250)).containsExactly("121: 1", "181: 61", "241: 121");
    }

    @Test
    void a_new_leader_or_a_restarted_member_compacts_without_delay() {
        assertThat(run(10 * MINUTE, 21, 22)).containsExactly("21: 11");
    }

    @Test
    void a_periodic_compaction_is_not_repeated_unless_it_failed() {
        PeriodicCompactor compactor = new PeriodicCompactor(Duration.ofMinutes(10), age -> 5);
        assertThat(compactor.due(-HOUR, 9)).hasValue(5);
        assertThat(compactor.due(1 - HOUR, 9)).hasValue(5);
        compactor.compacted(5);
        assertThat(compactor.due(HOUR, 9)).isEmpty();
    }

    /** The revision is the number of the minute; due compactions are executed. */
    private static List<String> run(long periodMillis, int firstMinute, int lastMinute) {
        AtomicLong minute = new AtomicLong(firstMinute);
        PeriodicCompactor compactor = new PeriodicCompactor(
                Duration.ofMillis(periodMillis), age -> Math.max(0, minute.get() - age.toMinutes()));
        List<String> done = new ArrayList<>();
        for (; minute.get() <= lastMinute; minute.incrementAndGet()) {
            compactor.due(minute.get() * MINUTE, minute.get()).ifPresent(revision -> {
                done.add(minute + ": " + revision);
                compactor.compacted(revision);
            });
        }
        return done;
    }
}
