package dev.pharos.raft.core;

import static dev.pharos.raft.core.CoreTestDriver.Start.EMPTY;
import static dev.pharos.raft.core.CoreTestDriver.entry;
import static dev.pharos.raft.core.CoreTestDriver.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftEvent.ImpossibleMessage;
import dev.pharos.raft.model.RaftEvent.MembershipChanged;
import dev.pharos.raft.model.RaftEvent.SnapshotNeeded;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RoleName;
import dev.pharos.raft.model.Snapshot;
import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotTest {
    private static final Snapshot TEN = snapshot(2, 10);

    @Test
    void snapshot_is_written_then_confirmed_then_restored() {
        CoreTestDriver driver = EMPTY.in(2, 0, 0).followerOfTwo();
        driver.core().step(IncomingMessages.install(2, 2, TEN));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.write(ExpectedReady.with(
                        ExpectedReady.write(1, new HardState(2, 0, 10), ExpectedReady.accepted(2, 2, 10)), TEN)));
        driver.core().persisted(1);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.restore(TEN));
        driver.core().restored(10);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        assertThat(driver.core().status().applied()).isEqualTo(10);
    }

    @Test
    void entries_after_a_snapshot_are_applied_after_it_is_restored() {
        CoreTestDriver driver = EMPTY.in(2, 0, 0).followerOfTwo();
        driver.core().step(IncomingMessages.install(2, 2, TEN));
        driver.core().step(IncomingMessages.append(2, 2, TEN.at(), 11, entry(2, 11)));
        assertThat(driver.ready().write())
                .contains(ExpectedReady.with(
                        ExpectedReady.with(
                                ExpectedReady.write(
                                        1,
                                        new HardState(2, 0, 11),
                                        ExpectedReady.accepted(2, 2, 10),
                                        ExpectedReady.accepted(2, 2, 11)),
                                TEN),
                        entry(2, 11)));
        driver.core().persisted(1);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.restore(TEN));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.core().restored(10);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.apply(entry(2, 11)));
    }

    @Test
    void snapshot_brings_its_membership_at_once() {
        CoreTestDriver driver = EMPTY.with(Membership.EMPTY).follower();
        driver.core().step(IncomingMessages.install(2, 2, TEN));
        assertThat(driver.core().status().membership()).isEqualTo(CoreTestDriver.THREE);
        assertThat(driver.ready().events()).contains(new MembershipChanged(CoreTestDriver.THREE));
        driver.core().membershipApplied(Membership.ofVoters(9));
        assertThat(driver.core().status().membership()).isEqualTo(CoreTestDriver.THREE);
    }

    @Test
    void snapshot_of_what_is_committed_already_is_answered_with_the_commit_index() {
        CoreTestDriver driver =
                EMPTY.in(1, 0, 2).holding(entry(1, 1), entry(1, 2)).followerOfTwo();
        driver.core().step(IncomingMessages.install(2, 1, snapshot(1, 2)));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.now(ExpectedReady.accepted(2, 1, 2)));
    }

    @Test
    void log_that_holds_the_snapshots_position_stays_and_is_committed_to_there() {
        CoreTestDriver driver =
                EMPTY.holding(entry(1, 1), entry(1, 2), entry(1, 3)).followerOfTwo();
        driver.core().step(IncomingMessages.install(2, 1, snapshot(1, 2)));
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.now(ExpectedReady.accepted(2, 1, 2)),
                        ExpectedReady.apply(entry(1, 1), entry(1, 2))));
        assertThat(driver.core().log().lastIndex()).isEqualTo(3);
    }

    @Test
    void member_does_not_campaign_while_it_waits_for_a_state() {
        CoreTestDriver driver = EMPTY.in(2, 0, 0).followerOfTwo();
        driver.core().step(IncomingMessages.install(2, 2, TEN));
        driver.ready();
        driver.core().persisted(1);
        driver.ready();
        driver.tick(3 * CoreTestDriver.ELECTION_TICKS);
        driver.core().campaign();
        assertThat(driver.core().status().role()).isEqualTo(RoleName.FOLLOWER);
        driver.core().restored(10);
        driver.core().campaign();
        assertThat(driver.core().status().role()).isEqualTo(RoleName.CANDIDATE);
    }

    @Test
    void snapshot_with_an_impossible_term_is_rejected() {
        for (EntryId at : List.of(new EntryId(9, 10), new EntryId(-1, 10), new EntryId(2, -1))) {
            RaftMessage message = IncomingMessages.install(2, 2, new Snapshot(at, CoreTestDriver.THREE, Payload.EMPTY));
            CoreTestDriver driver = EMPTY.in(2, 0, 0).followerOfTwo();
            driver.core().step(message);
            assertThat(driver.ready().events()).as("%s", at).containsExactly(new ImpossibleMessage(message));
        }
    }

    @Test
    void member_behind_the_log_is_sent_a_snapshot_and_nothing_else() {
        CoreTestDriver driver = compactedLeader();
        driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 0));
        Snapshot named = new Snapshot(new EntryId(1, 3), CoreTestDriver.THREE, Payload.EMPTY);
        assertThat(driver.ready())
                .isEqualTo(ExpectedReady.all(
                        ExpectedReady.now(new RaftMessage.InstallSnapshot(ExpectedReady.to(3, 1), named)),
                        ExpectedReady.told(new SnapshotNeeded(3, new EntryId(1, 3)))));
        driver.propose("z");
        assertThat(driver.ready().sendNow())
                .containsExactly(ExpectedReady.append(2, 1, new EntryId(1, 3), 3, IncomingMessages.entry(1, 4, "z")));
    }

    @Test
    void member_with_an_empty_log_gets_no_entries_if_the_state_machine_requires_a_snapshot() {
        CoreTestDriver driver = EMPTY.follower();
        driver.core().campaign();
        driver.drain();
        driver.core().step(IncomingMessages.vote(2, 1));
        driver.drain();
        driver.core().step(IncomingMessages.accepted(2, 1, 1));
        driver.drain();
        driver.core().snapshotTaken(snapshot(1, 1), 100, 1000);
        assertThat(driver.core().log().base()).isEqualTo(EntryId.ZERO);

        driver.core().requireSnapshotForNewMembers();
        driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 0));

        assertThat(driver.ready().sendNow()).singleElement().isInstanceOf(RaftMessage.InstallSnapshot.class);
    }

    @Test
    void delivered_snapshot_is_followed_by_entries_once_the_member_responds() {
        CoreTestDriver driver = compactedLeader();
        driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 0));
        driver.drain();
        driver.core().snapshotDelivered(3);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 0));
        assertThat(driver.ready()).isEqualTo(ExpectedReady.now(ExpectedReady.append(3, 1, new EntryId(1, 3), 3)));
    }

    @Test
    void failed_snapshot_is_sent_again_once_the_member_responds() {
        CoreTestDriver driver = compactedLeader();
        driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 0));
        driver.drain();
        driver.core().snapshotFailed(3);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
        driver.core().step(IncomingMessages.heartbeatAnswer(3, 1, 0));
        assertThat(driver.ready().events()).containsExactly(new SnapshotNeeded(3, new EntryId(1, 3)));
    }

    @Test
    void snapshot_result_for_an_unknown_member_is_ignored() {
        CoreTestDriver driver = compactedLeader();
        driver.core().snapshotDelivered(9);
        driver.core().snapshotFailed(9);
        EMPTY.follower().core().snapshotDelivered(2);
        assertThat(driver.ready()).isEqualTo(ExpectedReady.NOTHING);
    }

    /**
     * Creates a leader in term 1 that has committed, applied and compacted three entries. It doesn't know of any entry
     * that member 3 has.
     */
    private static CoreTestDriver compactedLeader() {
        CoreTestDriver driver = EMPTY.follower();
        driver.core().campaign();
        driver.drain();
        driver.core().step(IncomingMessages.vote(2, 1));
        driver.propose("x");
        driver.propose("y");
        driver.drain();
        driver.core().step(IncomingMessages.accepted(2, 1, 3));
        driver.drain();
        driver.core().snapshotTaken(snapshot(1, 3), 0, 0);
        driver.core().diskStartsAt(Long.MAX_VALUE);
        assertThat(driver.core().log().base()).isEqualTo(new EntryId(1, 3));
        // A probe after entry 0 was sent to member 3, and the snapshot didn't change its next index.
        driver.core().step(IncomingMessages.heartbeatAnswer(2, 1, 0));
        driver.drain();
        return driver;
    }
}
