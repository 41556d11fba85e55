package dev.pharos.raft.core;

import static dev.pharos.raft.core.CoreTestDriver.Start.EMPTY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.core.Ready.DiskReadRequest;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntrySpan;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.RaftOptions.Flow;
import dev.pharos.raft.model.Snapshot;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a leader of three members in term 1. Its entries up to 4 are only on disk, and member 3 has the first one. */
class RecallTest {
    private static final EntryId ONE = new EntryId(1, 1);
    private static final DiskReadRequest WANTED = new DiskReadRequest(3, 1, new EntrySpan(ONE, 1, 4));
    private static final Entry TWO = IncomingMessages.entry(1, 2, "b");
    private static final Entry THREE = IncomingMessages.entry(1, 3, "c");

    private final CoreTestDriver driver = behind(EMPTY.leader());

    private static CoreTestDriver behind(CoreTestDriver leader) {
        List.of("b", "c", "d").forEach(leader::propose);
        leader.drain();
        leader.core().step(IncomingMessages.accepted(2, 1, 4));
        leader.drain();
        Snapshot taken = CoreTestDriver.snapshot(1, 4);
        leader.core().snapshotTaken(taken, 0, Long.MAX_VALUE);
        leader.core().unreachable(3);
        return leader;
    }

    @Test
    void entries_that_were_dropped_from_memory_are_recalled_once() {
        assertThat(driver.ready()).isEqualTo(ExpectedReady.recall(WANTED));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 0));
        assertThat(driver.ready()).as("a heartbeat calls forth no second one").isEqualTo(ExpectedReady.NOTHING);
    }

    @Test
    void recalled_entries_are_sent_and_the_rest_waits_for_the_answer_to_the_probe() {
        driver.drain();
        driver.core().entriesRead(WANTED, List.of(TWO, THREE));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.now(ExpectedReady.append(3, 1, ONE, 4, TWO, THREE)));
        driver.core().step(IncomingMessages.accepted(3, 1, 3));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.recall(new DiskReadRequest(3, 1, new EntrySpan(new EntryId(1, 3), 1, 4))));
    }

    @Test
    void a_busy_group_recalls_no_more_per_tick_than_the_rate_limit_allows() {
        CoreTestDriver slow = behind(EMPTY.with(CoreTestDriver.OPTIONS.with(new Flow(10, 9, 1000, 1000, 1000, 1000)))
                .leader());
        slow.tick(1);
        assertThat(slow.ready().diskReads()).containsExactly(WANTED);
        slow.core().entriesRead(WANTED, List.of(IncomingMessages.entry(1, 2, "b".repeat(5000))));
        slow.drain();
        slow.core().step(IncomingMessages.accepted(3, 1, 2));
        assertThat(slow.ready())
                .as("that was more than a quarter above what was committed")
                .isEqualTo(ExpectedReady.NOTHING);
        slow.core().step(IncomingMessages.heartbeatAnswer(3, 1, 0));
        assertThat(slow.ready()).as("nor does a heartbeat call it forth").isEqualTo(ExpectedReady.NOTHING);
        slow.tick(CoreTestDriver.ELECTION_TICKS - 1);
        assertThat(slow.ready().diskReads()).as("nor is it made good yet").isEmpty();
        slow.tick(1);
        assertThat(slow.ready().diskReads())
                .as("nobody else wants anything")
                .containsExactly(new DiskReadRequest(3, 1, new EntrySpan(TWO.id(), 1, 4)));
    }

    @Test
    void recalled_entries_that_the_member_no_longer_needs_are_dropped() {
        driver.drain();
        driver.core().step(IncomingMessages.accepted(3, 1, 2));
        driver.core().entriesRead(WANTED, List.of(TWO, THREE));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.recall(new DiskReadRequest(3, 1, new EntrySpan(new EntryId(1, 2), 1, 4))));
    }

    @Test
    void entries_recalled_in_an_earlier_term_are_dropped() {
        driver.drain();
        driver.core().entriesRead(new DiskReadRequest(3, 0, WANTED.span()), List.of(TWO, THREE));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.core().entriesRead(new DiskReadRequest(9, 1, WANTED.span()), List.of(TWO, THREE));
        assertThat(driver.ready()).as("for a member that left").isEqualTo(ExpectedReady.NOTHING);
    }

    @Test
    void a_member_whose_entries_are_gone_gets_the_snapshot() {
        driver.drain();
        driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 0));
        driver.core().entriesRead(WANTED, List.of());
        assertThat(driver.ready().sendNow())
                .containsExactly(new InstallSnapshot(
                        ExpectedReady.to(3, 1), driver.core().log().snapshot()));
    }

    @Test
    void entries_released_from_disk_are_not_recalled() {
        driver.core().diskStartsAt(3);
        driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 0));
        assertThat(driver.ready().diskReads()).isEmpty();
    }

    @Test
    void the_log_is_retained_for_the_slowest_recently_active_member() {
        assertThat(driver.core().neededFrom()).hasValue(2);
        driver.core().step(IncomingMessages.accepted(3, 1, 3));
        assertThat(driver.core().neededFrom()).hasValue(4);
        tickWithoutMemberThree(300);
        assertThat(driver.core().neededFrom()).as("it may only be restarting").hasValue(4);
        tickWithoutMemberThree(10);
        assertThat(driver.core().neededFrom()).as("it is gone for longer").hasValue(5);
        driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 0));
        assertThat(driver.core().neededFrom()).as("it is back").hasValue(4);
        assertThat(EMPTY.followerOfTwo().core().neededFrom()).isEmpty();
    }

    private void tickWithoutMemberThree(int electionTimeouts) {
        for (int i = 0; i < electionTimeouts; i++) {
            driver.core().step(IncomingMessages.heartbeatAnswer(2, 1, 0));
            driver.tick(CoreTestDriver.ELECTION_TICKS);
        }
    }
}
