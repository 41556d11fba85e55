package dev.pharos.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.node.NodeOptions.SnapshotPolicy;
import dev.pharos.raft.statemachine.RaftObserver;
import dev.pharos.raft.statemachine.StateMachine.AppliedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ApplierTest {
    private static final SnapshotPolicy NEVER = new SnapshotPolicy(Long.MAX_VALUE, Long.MAX_VALUE, 0);

    /** A clock that advances by a fixed time with each call. */
    private final AtomicLong clock = new AtomicLong();

    private final List<Long> heard = new ArrayList<>();

    private final Applier.AppliedSink sink = new Applier.AppliedSink() {
        @Override
        public void applied(long index) {
            heard.add(index);
        }

        @Override
        public void membershipApplied(Membership membership) {}

        @Override
        public void restored(long index) {}

        @Override
        public void requireSnapshotForNewMembers() {}
    };

    @Test
    void a_long_batch_reports_progress_and_counts_at_its_end() {
        // The test takes no snapshots, so the coordinator needs none of its dependencies.
        SnapshotCoordinator keeper = new SnapshotCoordinator(NEVER, null, null, null, null, null);
        Applier<Integer> applier = new Applier<>(
                new RecordingStateMachine(),
                AppliedState.NOTHING,
                new PendingProposals<>(10, 10),
                keeper,
                sink,
                new RaftObserver() {},
                () -> clock.addAndGet(Duration.ofMillis(15).toNanos()));
        applier.apply(LongStream.rangeClosed(1, 10)
                .mapToObj(index -> new Entry(EntryType.NORMAL, 1, index, RecordingStateMachine.command(index, 0)))
                .toList());
        applier.turn();
        assertThat(heard).hasSizeGreaterThan(3).endsWith(10L);
        assertThat(heard.subList(0, heard.size() - 1)).containsOnly(0L);
    }
}
