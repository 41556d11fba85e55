package dev.pharos.raft.log;

import static dev.pharos.raft.log.Logs.entries;
import static dev.pharos.raft.log.Logs.entry;
import static dev.pharos.raft.log.Logs.journal;
import static dev.pharos.raft.log.Logs.snapshot;
import static dev.pharos.raft.log.Logs.terms;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.raft.check.Invariant.InvariantViolationException;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RaftLogTest {
    @Test
    void empty_log_ends_at_zero() {
        RaftLog log = journal();
        assertThat(log.last()).isEqualTo(EntryId.ZERO);
        assertThat(log.base()).isEqualTo(EntryId.ZERO);
        assertThat(log.holds(EntryId.ZERO)).isTrue();
        assertThat(log.termAt(1)).isEqualTo(RaftLog.UNKNOWN_TERM);
        assertThat(log.unwritten()).isEmpty();
    }

    @Test
    void start_uses_the_highest_known_commit_index() {
        Snapshot two = snapshot(1, 2);
        List<Entry> rest = entries(3, 1, 1, 1, 1);
        assertThat(new RaftLog(two, rest, new HardState(1, 0, 0), 2).committed())
                .isEqualTo(2);
        assertThat(new RaftLog(two, rest, new HardState(1, 0, 5), 2).committed())
                .isEqualTo(5);
        assertThat(new RaftLog(two, rest, new HardState(1, 0, 3), 6).committed())
                .isEqualTo(6);
    }

    @Test
    void inconsistent_initial_state_is_rejected() {
        List<Entry> rest = entries(3, 1, 1);
        assertThatThrownBy(() -> new RaftLog(snapshot(1, 2), rest, HardState.INITIAL, 1))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("not before the start of the log");
        assertThatThrownBy(() -> new RaftLog(snapshot(1, 2), rest, new HardState(1, 0, 5), 2))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("contains all committed entries");
        assertThatThrownBy(() -> new RaftLog(snapshot(1, 2), entries(4, 1), HardState.INITIAL, 2))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("are consecutive");
    }

    @Test
    void position_is_held_when_index_and_term_agree() {
        RaftLog log = new RaftLog(snapshot(2, 5), entries(6, 2, 3), HardState.INITIAL, 5);
        assertThat(log.holds(new EntryId(2, 5))).isTrue();
        assertThat(log.holds(new EntryId(3, 7))).isTrue();
        assertThat(log.holds(new EntryId(2, 7))).isFalse();
        assertThat(log.holds(new EntryId(2, 4))).isFalse();
        assertThat(log.holds(new EntryId(3, 8))).isFalse();
    }

    @Test
    void position_without_a_term_is_never_held() {
        assertThat(journal(1, 1).holds(new EntryId(RaftLog.UNKNOWN_TERM, 3))).isFalse();
    }

    @Test
    void entries_that_are_here_already_stay() {
        RaftLog log = journal(1, 1, 2, 2);
        log.replaceAfter(new EntryId(1, 1), entries(2, 1, 2));
        assertThat(terms(log)).containsExactly(1L, 1L, 2L, 2L);
        assertThat(log.unwritten()).isEmpty();
    }

    @Test
    void first_difference_replaces_everything_after_it() {
        RaftLog log = journal(1, 1, 2, 2, 2);
        log.replaceAfter(new EntryId(1, 1), entries(2, 1, 3));
        assertThat(terms(log)).containsExactly(1L, 1L, 3L);
        assertThat(log.unwritten()).isEqualTo(entries(3, 3));
        assertThat(log.persistence().persistedIndex()).isEqualTo(2);
    }

    @Test
    void committed_entry_is_never_replaced() {
        RaftLog log = journal(1, 1, 1);
        log.commitTo(2);
        assertThatThrownBy(() -> log.replaceAfter(new EntryId(1, 1), entries(2, 2)))
                .isInstanceOf(InvariantViolationException.class)
                .hasMessageContaining("never replaced");
    }

    @Test
    void entries_follow_a_position_held_here() {
        assertThatThrownBy(() -> journal(1).replaceAfter(new EntryId(1, 2), entries(3, 1)))
                .isInstanceOf(InvariantViolationException.class);
    }

    @Test
    void conflict_search_skips_a_whole_term() {
        RaftLog log = new RaftLog(snapshot(1, 2), entries(3, 2, 2, 4, 4, 4), HardState.INITIAL, 2);
        assertThat(log.lastAtOrBelow(7, 4)).isEqualTo(new EntryId(4, 7));
        assertThat(log.lastAtOrBelow(7, 3)).isEqualTo(new EntryId(2, 4));
        assertThat(log.lastAtOrBelow(99, 9)).isEqualTo(new EntryId(4, 7));
        assertThat(log.lastAtOrBelow(4, 1)).isEqualTo(new EntryId(1, 2));
        assertThat(log.lastAtOrBelow(4, 0)).isEqualTo(new EntryId(1, 2));
        assertThat(log.lastAtOrBelow(1, 9)).isEqualTo(new EntryId(0, 1));
    }

    @Test
    void commit_index_never_falls_and_never_passes_the_end() {
        RaftLog log = journal(1, 1, 1);
        log.commitTo(2);
        log.commitTo(1);
        assertThat(log.committed()).isEqualTo(2);
        assertThatThrownBy(() -> log.commitTo(4)).isInstanceOf(InvariantViolationException.class);
    }

    @Test
    void entries_are_given_to_the_disk_once() {
        RaftLog log = journal(1);
        log.append(entry(1, 2));
        assertThat(log.unwritten()).isEqualTo(entries(2, 1));
        log.persistence().handOut(HardState.INITIAL, log.lastIndex());
        assertThat(log.unwritten()).isEmpty();
        log.append(entry(1, 3));
        assertThat(log.unwritten()).isEqualTo(entries(3, 1));
    }

    @Test
    void membership_change_counts_as_unapplied_from_its_commit_to_its_application() {
        RaftLog log = journal(1);
        log.append(Logs.change(1, 2));
        log.append(entry(1, 3));
        write(log);
        assertThat(log.hasUnappliedMembershipChange()).isFalse();
        log.commitTo(3);
        assertThat(log.hasUnappliedMembershipChange()).isTrue();
        assertThat(log.takeCommitted(Long.MAX_VALUE)).hasSize(3);
        log.appliedTo(1);
        assertThat(log.hasUnappliedMembershipChange()).isTrue();
        log.appliedTo(2);
        assertThat(log.hasUnappliedMembershipChange()).isFalse();
    }

    @Test
    void random_replacements_agree_with_a_plain_list() {
        Random random = new Random(5);
        for (int run = 0; run < 300; run++) {
            RaftLog log = journal();
            List<Entry> naive = new ArrayList<>();
            long term = 1;
            for (int step = 0; step < 60; step++) {
                term += random.nextInt(3) == 0 ? 1 : 0;
                int from = (int) log.committed() + random.nextInt(naive.size() - (int) log.committed() + 1);
                List<Entry> news = replacement(naive, from, term, random);
                log.replaceAfter(new EntryId(from == 0 ? 0 : naive.get(from - 1).term(), from), news);
                replaceNaively(naive, from, news);
                int sure = from + news.size();
                log.commitTo(random.nextInt(4) == 0 ? sure : 0);
                assertThat(log.from(1, Long.MAX_VALUE)).isEqualTo(naive);
                completeSomeWrites(log, random);
                assertThat(log.persistence().persistedIndex()).isLessThanOrEqualTo(log.lastIndex());
            }
        }
    }

    /** Returns entries that a leader of {@code term} could send: some equal ones, followed by its own. */
    private static List<Entry> replacement(List<Entry> present, int from, long term, Random random) {
        List<Entry> news = new ArrayList<>();
        int same = random.nextInt(present.size() - from + 1);
        news.addAll(present.subList(from, from + same));
        int own = random.nextInt(4);
        for (int i = 0; i < own; i++) {
            news.add(entry(term, from + news.size() + 1L));
        }
        return news;
    }

    private static void replaceNaively(List<Entry> naive, int from, List<Entry> news) {
        for (int i = 0; i < news.size(); i++) {
            int at = from + i;
            if (at < naive.size() && naive.get(at).id().equals(news.get(i).id())) {
                continue;
            }
            naive.subList(Math.min(at, naive.size()), naive.size()).clear();
            naive.add(news.get(i));
        }
    }

    private static void completeSomeWrites(RaftLog log, Random random) {
        if (random.nextBoolean()) {
            write(log);
        }
    }

    @Test
    void snapshot_of_the_log_carries_no_data() {
        RaftLog log = new RaftLog(snapshot(1, 2), List.of(), HardState.INITIAL, 2);
        assertThat(log.snapshot().data()).isEqualTo(Payload.EMPTY);
        assertThat(log.snapshot().at()).isEqualTo(new EntryId(1, 2));
        assertThat(log.snapshot().membership()).isEqualTo(snapshot(1, 2).membership());
    }

    private static void write(RaftLog log) {
        log.persistence().completed(log.persistence().handOut(HardState.INITIAL, log.lastIndex()));
    }
}
