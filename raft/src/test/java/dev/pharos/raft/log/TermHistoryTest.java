package dev.pharos.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.raft.check.Invariant.InvariantViolationException;
import dev.pharos.raft.log.RaftLog.TermHistory;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntrySpan;
import org.junit.jupiter.api.Test;

/**
 * Tests a history that starts at index 10 in term 2, followed by two positions of term 2, two of term 5, and one of
 * term 6.
 */
class TermHistoryTest {
    private final TermHistory history = new TermHistory(new EntryId(2, 10));

    TermHistoryTest() {
        long[] terms = {2, 2, 5, 5, 6};
        for (int i = 0; i < terms.length; i++) {
            history.add(new EntryId(terms[i], 11 + i));
        }
    }

    @Test
    void terms_are_known_from_the_first_position_to_the_base() {
        assertThat(history.base()).isEqualTo(new EntryId(6, 15));
        assertThat(history.termAt(9)).isEqualTo(RaftLog.UNKNOWN_TERM);
        assertThat(history.termAt(10)).isEqualTo(2);
        assertThat(history.termAt(12)).isEqualTo(2);
        assertThat(history.termAt(13)).isEqualTo(5);
        assertThat(history.termAt(15)).isEqualTo(6);
        assertThat(history.termAt(16)).isEqualTo(RaftLog.UNKNOWN_TERM);
    }

    @Test
    void a_span_ends_with_its_term() {
        assertThat(history.behind(new EntryId(2, 10))).isEqualTo(new EntrySpan(new EntryId(2, 10), 2, 12));
        assertThat(history.behind(new EntryId(2, 12))).isEqualTo(new EntrySpan(new EntryId(2, 12), 5, 14));
        assertThat(history.behind(new EntryId(5, 14))).isEqualTo(new EntrySpan(new EntryId(5, 14), 6, 15));
    }

    @Test
    void dropping_old_terms_leaves_the_others_unchanged() {
        history.startAt(13);
        assertThat(history.first()).isEqualTo(13);
        assertThat(history.termAt(12)).isEqualTo(RaftLog.UNKNOWN_TERM);
        assertThat(history.termAt(13)).isEqualTo(5);
        history.startAt(14);
        assertThat(history.termAt(14)).isEqualTo(5);
        history.startAt(11);
        assertThat(history.first()).as("it does not come back").isEqualTo(14);
    }

    @Test
    void the_base_is_never_forgotten() {
        history.startAt(Long.MAX_VALUE);
        assertThat(history.first()).isEqualTo(15);
        assertThat(history.base()).isEqualTo(new EntryId(6, 15));
        history.add(new EntryId(6, 16));
        assertThat(history.behind(new EntryId(6, 15))).isEqualTo(new EntrySpan(new EntryId(6, 15), 6, 16));
    }

    @Test
    void an_installed_snapshot_resets_the_history() {
        history.restartAt(new EntryId(7, 40));
        assertThat(history.first()).isEqualTo(40);
        assertThat(history.termAt(15)).isEqualTo(RaftLog.UNKNOWN_TERM);
        assertThat(history.base()).isEqualTo(new EntryId(7, 40));
    }

    @Test
    void positions_follow_each_other() {
        assertThatThrownBy(() -> history.add(new EntryId(6, 17))).isInstanceOf(InvariantViolationException.class);
    }
}
