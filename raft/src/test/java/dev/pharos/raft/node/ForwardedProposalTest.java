package dev.pharos.raft.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.raft.error.LeaderLostException;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.MembershipChange.StepKind;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.storage.WalOptions;
import dev.pharos.raft.transport.MemoryNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Member 1 forwards a proposal to member 2, and then member 3 becomes the leader. An election timeout has ten ticks.
 */
final class ForwardedProposalTest {
    private static final Duration TICK = Duration.ofMillis(100);

    private long nanos;
    private SteppedNode<Integer> node;
    private CompletableFuture<Integer> proposal;

    @BeforeEach
    void forward(@TempDir Path folder) {
        RaftNodeBuilder<Integer> builder = RaftNode.builder(
                        1,
                        new RecordingStateMachine(),
                        MemberStorage.inDirectory(folder, WalOptions.defaults(), Runnable::run),
                        new MemoryNetwork().transportOf(1))
                .founding(LongStream.of(1, 2, 3)
                        .mapToObj(id -> MembershipChange.single(StepKind.ADD_VOTER, id))
                        .toList())
                .tickInterval(TICK)
                .nanoClock(() -> nanos);
        node = new SteppedNode<>(builder, Runnable::run, failure -> {
            throw new AssertionError(failure);
        });
        hearOldLeader();
        proposal = node.propose(1, RecordingStateMachine.command(1, 0));
        elapse(0);
    }

    @AfterEach
    void stop() {
        node.crash();
    }

    private void elapse(int ticks) {
        nanos += TICK.toNanos() * ticks;
        node.wake();
        while (node.hasLoopWork() || node.hasLogWork() || node.hasApplyWork()) {
            node.turnLoop();
            node.turnLog();
            node.turnApply();
        }
    }

    private void hearOldLeader() {
        node.receive(new RaftMessage.Heartbeat(new Envelope(2, 1, 2), 3, Payload.EMPTY));
        elapse(0);
    }

    private void hearNewLeader() {
        EntryId last = node.core().status().last();
        Entry first = new Entry(EntryType.NORMAL, 3, last.index() + 1, Payload.EMPTY);
        node.receive(new RaftMessage.Append(new Envelope(3, 1, 3), last, List.of(first), first.index()));
        elapse(0);
    }

    @Test
    void it_fails_at_once_if_the_old_leader_was_silent() {
        elapse(8);
        hearNewLeader();

        assertThat(proposal).isDone();
        assertThatThrownBy(proposal::join).hasCauseInstanceOf(LeaderLostException.class);
    }

    @Test
    void it_waits_an_election_timeout_if_the_old_leader_may_still_pass_it_on() {
        elapse(8);
        hearOldLeader();
        elapse(1);
        hearNewLeader();

        elapse(9);
        assertThat(proposal).isNotDone();
        elapse(1);
        assertThat(proposal).isCompletedExceptionally();
    }
}
