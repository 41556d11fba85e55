package dev.pharos.raft.log;

import static dev.pharos.raft.log.Logs.bytes;
import static dev.pharos.raft.log.Logs.entries;
import static dev.pharos.raft.log.Logs.entry;
import static dev.pharos.raft.log.Logs.journal;
import static dev.pharos.raft.log.Logs.snapshot;
import static dev.pharos.raft.log.Logs.terms;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.raft.check.Invariant.InvariantViolationException;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests how entries leave the log: handing them to the state machine, and compaction. */
class RaftLogFlowTest {
    private static final long NO_LIMIT = Long.MAX_VALUE;

    @Test
    void only_what_is_committed_and_on_the_local_disk_is_applied() {
        RaftLog log = journal(1, 1);
        log.append(entry(1, 3));
        long write = log.persistence().handOut(HardState.INITIAL, 3);
        log.commitTo(3);
        assertThat(log.takeCommitted(NO_LIMIT)).isEqualTo(entries(1, 1, 1));
        assertThat(log.takeCommitted(NO_LIMIT)).isEmpty();
        log.persistence().completed(write);
        assertThat(log.takeCommitted(NO_LIMIT)).isEqualTo(entries(3, 1));
    }

    @Test
    void bytes_in_flight_to_the_state_machine_are_bounded() {
        RaftLog log = journal(1, 1, 1, 1);
        log.commitTo(4);
        long each = entry(1, 1).sizeBytes();
        assertThat(log.takeCommitted(2 * each)).hasSize(2);
        assertThat(log.takeCommitted(2 * each)).isEmpty();
        log.appliedTo(1);
        assertThat(log.takeCommitted(2 * each)).isEqualTo(entries(3, 1));
        log.appliedTo(3);
        assertThat(log.takeCommitted(2 * each)).isEqualTo(entries(4, 1));
        assertThat(log.applied()).isEqualTo(3);
    }

    @Test
    void committed_bytes_stay_counted_after_they_are_applied() {
        RaftLog log = journal(1, 1, 1);
        log.commitTo(2);
        long each = entry(1, 1).sizeBytes();
        assertThat(log.committedBytes()).isEqualTo(2 * each);
        log.takeCommitted(NO_LIMIT);
        log.appliedTo(2);
        log.commitTo(3);
        assertThat(log.committedBytes()).isEqualTo(3 * each);
    }

    @Test
    void entry_larger_than_the_bound_goes_alone() {
        RaftLog log = journal(1, 1);
        log.commitTo(2);
        assertThat(log.takeCommitted(1)).hasSize(1);
        assertThat(log.takeCommitted(1)).isEmpty();
        log.appliedTo(1);
        assertThat(log.takeCommitted(1)).hasSize(1);
    }

    @Test
    void restart_continues_after_the_applied_index() {
        RaftLog log = new RaftLog(snapshot(1, 2), entries(3, 1, 1), new HardState(1, 0, 4), 3);
        assertThat(log.takeCommitted(NO_LIMIT)).isEqualTo(entries(4, 1));
    }

    @Test
    void compaction_keeps_as_many_entries_as_it_is_asked_to() {
        RaftLog log = applied(5, 4);
        log.compact(snapshot(1, 4), 2, NO_LIMIT);
        assertThat(log.base()).isEqualTo(new EntryId(1, 2));
        assertThat(terms(log)).containsExactly(1L, 1L, 1L);
        assertThat(log.snapshot().at()).isEqualTo(new EntryId(1, 4));
        log.compact(snapshot(1, 4), 4, NO_LIMIT);
        assertThat(log.base()).isEqualTo(new EntryId(1, 4));
    }

    @Test
    void compaction_keeps_no_more_bytes_than_it_is_asked_to() {
        long each = entry(1, 1).sizeBytes();
        RaftLog log = applied(5, 5);
        log.compact(snapshot(1, 5), 1, 2 * each);
        assertThat(log.base().index()).isEqualTo(3);
        RaftLog other = applied(5, 5);
        other.compact(snapshot(1, 5), 1, 2 * each - 1);
        assertThat(other.base().index()).isEqualTo(4);
    }

    @Test
    void compaction_waits_for_the_state_machine() {
        RaftLog log = applied(3, 1);
        log.compact(snapshot(1, 3), 3, 0);
        assertThat(log.base().index()).isEqualTo(1);
    }

    @Test
    void older_snapshot_does_not_take_the_place_of_a_newer_one() {
        RaftLog log = applied(3, 3);
        log.compact(snapshot(1, 3), -6, NO_LIMIT);
        log.compact(snapshot(1, 2), -7, NO_LIMIT);
        assertThat(log.snapshot().at().index()).isEqualTo(3);
        assertThat(log.base().index()).isZero();
    }

    @Test
    void own_snapshot_that_is_older_than_an_installed_one_changes_nothing() {
        RaftLog log = applied(3, 3);
        log.install(snapshot(2, 10));
        log.compact(snapshot(1, 3), 3, 0);
        assertThat(log.base()).isEqualTo(new EntryId(2, 10));
        assertThat(log.snapshot().at()).isEqualTo(new EntryId(2, 10));
    }

    @Test
    void last_position_is_known_when_every_entry_is_gone() {
        RaftLog log = journal(1, 2);
        log.commitTo(2);
        assertThat(log.takeCommitted(NO_LIMIT)).hasSize(2);
        log.appliedTo(2);
        log.compact(snapshot(2, 2), 2, 0);
        assertThat(log.last()).isEqualTo(new EntryId(2, 2));
        log.append(entry(3, 3));
        assertThat(log.from(3, NO_LIMIT)).isEqualTo(entries(3, 3));
    }

    @Test
    void snapshot_goes_to_the_disk_then_to_the_state_machine_then_entries_follow() {
        RaftLog log = journal(1, 1);
        Snapshot snapshot = snapshot(2, 10);
        log.install(snapshot);
        assertThat(log.last()).isEqualTo(new EntryId(2, 10));
        assertThat(log.committed()).isEqualTo(10);
        assertThat(log.applied()).isZero();
        assertThat(log.takeRestore()).isEmpty();
        assertThat(log.takeInstall()).contains(snapshot);
        assertThat(log.takeInstall()).isEmpty();
        log.replaceAfter(new EntryId(2, 10), entries(11, 2));
        long write = log.persistence().handOut(HardState.INITIAL, 11);
        log.commitTo(11);
        assertThat(log.takeRestore()).isEmpty();
        log.persistence().completed(write);
        assertThat(log.takeCommitted(NO_LIMIT)).isEmpty();
        assertThat(log.takeRestore()).contains(snapshot);
        assertThat(log.takeRestore()).isEmpty();
        assertThat(log.takeCommitted(NO_LIMIT)).isEmpty();
        assertThat(log.awaitsRestore()).isTrue();
        log.restored(10);
        assertThat(log.awaitsRestore()).isFalse();
        assertThat(log.takeCommitted(NO_LIMIT)).isEqualTo(entries(11, 2));
    }

    @Test
    void snapshot_stored_in_the_log_is_the_installed_one_without_its_data() {
        RaftLog log = journal(1);
        log.install(snapshot(2, 10));
        assertThat(log.snapshot())
                .isEqualTo(new Snapshot(new EntryId(2, 10), snapshot(2, 10).membership(), Payload.EMPTY));
    }

    @Test
    void snapshot_that_would_undo_progress_is_rejected() {
        RaftLog log = journal(1, 1);
        log.commitTo(2);
        assertThatThrownBy(() -> log.install(snapshot(1, 2))).isInstanceOf(InvariantViolationException.class);
    }

    @Test
    void newer_snapshot_replaces_one_that_never_reached_the_state_machine() {
        RaftLog log = journal(1);
        log.install(snapshot(2, 10));
        assertThat(log.takeInstall()).isPresent();
        long first = log.persistence().handOut(HardState.INITIAL, 10);
        log.install(snapshot(2, 20));
        log.persistence().completed(first);
        assertThat(log.takeRestore()).isEmpty();
        assertThat(log.takeInstall()).contains(snapshot(2, 20));
        log.persistence().completed(log.persistence().handOut(HardState.INITIAL, 20));
        assertThat(log.takeRestore()).contains(snapshot(2, 20));
    }

    @Test
    void entries_confirmed_late_do_not_disturb_a_restore() {
        RaftLog log = journal(1, 1, 1);
        log.commitTo(3);
        assertThat(log.takeCommitted(NO_LIMIT)).hasSize(3);
        log.install(snapshot(2, 10));
        log.appliedTo(3);
        assertThat(log.applied()).isEqualTo(3);
        assertThat(log.takeInstall()).isPresent();
        log.persistence().completed(log.persistence().handOut(HardState.INITIAL, 10));
        assertThat(log.takeRestore()).isPresent();
        log.restored(10);
        assertThat(log.applied()).isEqualTo(10);
        log.replaceAfter(new EntryId(2, 10), entries(11, 3));
        log.commitTo(11);
        log.persistence().completed(log.persistence().handOut(HardState.INITIAL, 11));
        assertThat(log.takeCommitted(bytes(List.of(entry(3, 11))))).hasSize(1);
    }

    /** Returns a log with {@code committed} entries of term 1, of which {@code applied} are applied. */
    private static RaftLog applied(int committed, int applied) {
        RaftLog log = journal(LongStream.generate(() -> 1).limit(committed).toArray());
        log.commitTo(committed);
        assertThat(log.takeCommitted(NO_LIMIT)).hasSize(committed);
        log.appliedTo(applied);
        return log;
    }
}
