package dev.pharos.raft.node;

import static dev.pharos.raft.node.PendingProposalsTest.assertFailed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.pharos.raft.error.NodeStoppedException;
import dev.pharos.raft.error.NotLeaderException;
import dev.pharos.raft.error.OverloadedException;
import dev.pharos.raft.error.ProposalOutcomeUnknownException;
import dev.pharos.raft.error.RaftException;
import dev.pharos.raft.model.RaftMessage.AppendAccepted;
import dev.pharos.raft.model.RaftOptions;
import dev.pharos.raft.model.RaftOptions.Flow;
import dev.pharos.raft.node.NodeOptions.SnapshotPolicy;
import dev.pharos.raft.storage.disk.StorageException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how a member stops and how it rejects requests. No caller may wait for ever, and no acknowledged write may be
 * lost.
 */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class RaftNodeEndTest {
    @TempDir
    Path folder;

    @Test
    void shutdown_leaves_no_future_hanging() throws Exception {
        try (LiveGroup group = new LiveGroup(folder, 3)) {
            long leader = group.leader();
            group.members().stream().filter(member -> member != leader).forEach(group.network()::cut);
            List<CompletableFuture<?>> futures = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                futures.add(propose(group, leader, 10));
                futures.add(group.node(leader).readIndex());
            }
            RaftNode<Integer> node = group.node(leader);
            group.stop(leader);
            assertThat(futures)
                    .allSatisfy(future -> assertThat(reasonOf(future))
                            .isInstanceOfAny(
                                    NotLeaderException.class,
                                    ProposalOutcomeUnknownException.class,
                                    NodeStoppedException.class));
            assertFailed(
                    node.propose(group.newRequest(), RecordingStateMachine.command(1, 0)), NodeStoppedException.class);
            assertFailed(node.readIndex(), NodeStoppedException.class);
            assertThatCode(node::close).doesNotThrowAnyException();
        }
    }

    @Test
    void acknowledged_writes_survive_a_shutdown_under_load() throws Exception {
        try (LiveGroup group = new LiveGroup(folder, 1)) {
            long leader = group.leader();
            List<Long> requests = new ArrayList<>();
            List<CompletableFuture<Integer>> futures = new ArrayList<>();
            for (int i = 0; i < 2_000; i++) {
                long request = group.newRequest();
                requests.add(request);
                futures.add(group.node(leader).propose(request, RecordingStateMachine.command(request, 10)));
            }
            futures.get(100).get(20, TimeUnit.SECONDS);
            group.stop(leader);
            group.start(leader);
            List<Long> pages = group.agreedPages();
            for (int i = 0; i < requests.size(); i++) {
                assertThat(futures.get(i)).isDone();
                if (!futures.get(i).isCompletedExceptionally()) {
                    assertThat(pages).contains(requests.get(i));
                }
            }
        }
    }

    @Test
    void broken_disk_stops_the_member_once_and_nothing_is_acknowledged_any_more() throws Exception {
        try (LiveGroup group = new LiveGroup(folder, 1)) {
            long kept = group.commit();
            RaftNode<Integer> node = group.node(1);
            group.running(1).disk().breakDown();
            List<CompletableFuture<?>> futures = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                futures.add(propose(group, 1, 10));
                futures.add(node.readIndex());
            }
            group.observer()
                    .await("the failure", () -> !group.observer().failures(1).isEmpty());
            // Reads that arrived early enough may have completed, but no writes.
            for (int i = 0; i < futures.size(); i++) {
                boolean write = i % 2 == 0;
                Throwable reason = reasonOf(futures.get(i));
                assertThat(reason == null || reason instanceof RaftException).isTrue();
                assertThat(write && reason == null).isFalse();
            }
            assertFailed(propose(group, 1, 10), NodeStoppedException.class);
            assertFailed(node.readIndex(), NodeStoppedException.class);
            group.stop(1);
            assertThat(group.observer().failures(1)).hasSize(1).first().isInstanceOf(StorageException.class);
            group.start(1);
            assertThat(group.agreedPages()).startsWith(kept);
        }
    }

    @Test
    void member_with_a_broken_disk_confirms_nothing_to_others_and_the_rest_continues() throws Exception {
        try (LiveGroup group = new LiveGroup(folder, 3)) {
            group.commitMany(10, 10);
            long broken = group.follower();
            Queue<AppendAccepted> confirmations = new ConcurrentLinkedQueue<>();
            // Until this returns, all pending writes have either completed and been confirmed, or failed.
            group.catchUp(broken);
            long before = group.node(broken).status().last().index();
            group.running(broken).disk().breakDown();
            group.network().tap(message -> {
                if (message.from() == broken && message instanceof AppendAccepted accepted) {
                    confirmations.add(accepted);
                }
            });
            group.commitMany(50, 10);
            group.observer()
                    .await(
                            "the failure",
                            () -> !group.observer().failures(broken).isEmpty());
            assertThat(confirmations)
                    .allSatisfy(accepted -> assertThat(accepted.index()).isLessThanOrEqualTo(before + 1));
            group.stop(broken);
            group.commitMany(10, 10);
            group.start(broken);
            assertThat(group.agreedPages()).hasSizeGreaterThanOrEqualTo(70);
        }
    }

    @Test
    void leader_with_a_broken_disk_is_replaced() throws Exception {
        try (LiveGroup group = new LiveGroup(folder, 3)) {
            group.commitMany(10, 10);
            long broken = group.leader();
            group.running(broken).disk().breakDown();
            CompletableFuture<Integer> last = propose(group, broken, 10);
            group.observer()
                    .await(
                            "the failure",
                            () -> !group.observer().failures(broken).isEmpty());
            assertThat(reasonOf(last)).isInstanceOf(ProposalOutcomeUnknownException.class);
            group.observer().forget(broken);
            group.network().disconnect(broken);
            group.observer().await("a successor", () -> group.observer().leader() != 0);
            group.commitMany(10, 10);
            group.stop(broken);
            assertThat(group.observer().failures(broken)).hasSize(1);
            group.start(broken);
            assertThat(group.agreedPages()).hasSizeGreaterThanOrEqualTo(20);
        }
    }

    @Test
    void state_machine_that_throws_stops_the_member() throws Exception {
        try (LiveGroup group = new LiveGroup(folder, 1)) {
            long kept = group.commit();
            IllegalStateException reason = new IllegalStateException("no page left");
            group.diary(1).poison(reason);
            assertThat(reasonOf(propose(group, 1, 10))).isInstanceOf(ProposalOutcomeUnknownException.class);
            group.observer()
                    .await("the failure", () -> !group.observer().failures(1).isEmpty());
            assertFailed(propose(group, 1, 10), NodeStoppedException.class);
            group.stop(1);
            assertThat(group.observer().failures(1)).containsExactly(reason);
            group.start(1);
            assertThat(group.agreedPages()).startsWith(kept);
        }
    }

    @Test
    void broken_disk_for_snapshots_stops_the_member_too() throws Exception {
        SnapshotPolicy often = new SnapshotPolicy(20, 1 << 20, 10);
        NodeOptions options = new NodeOptions(50_000, 65_536, 50_000, 2_000, often);
        try (LiveGroup group = new LiveGroup(folder, 3, LiveGroup.RAFT, options)) {
            group.commit();
            long broken = group.follower();
            group.running(broken).snapshotDisk().breakDown();
            group.commitMany(50, 10);
            group.observer()
                    .await(
                            "the failure",
                            () -> !group.observer().failures(broken).isEmpty());
            assertFailed(propose(group, broken, 10), NodeStoppedException.class);
            group.stop(broken);
            group.start(broken);
            assertThat(group.agreedPages()).hasSizeGreaterThan(50);
        }
    }

    @Test
    void proposals_beyond_the_bound_are_rejected_and_the_rest_is_executed() throws Exception {
        int bound = 500;
        NodeOptions narrow = new NodeOptions(bound, 65_536, 50_000, 10_000, LiveGroup.NO_SNAPSHOTS);
        try (LiveGroup group = new LiveGroup(folder, 1, LiveGroup.RAFT, narrow)) {
            group.commit();
            group.diary(1).hold();
            List<CompletableFuture<Integer>> futures = new ArrayList<>();
            for (int i = 0; i < 20_000; i++) {
                futures.add(propose(group, 1, 100));
            }
            assertThat(futures.stream().filter(future -> !future.isDone())).hasSize(bound);
            assertThat(futures.stream().filter(CompletableFuture::isDone))
                    .allSatisfy(future -> assertThat(reasonOf(future)).isInstanceOf(OverloadedException.class));
            group.diary(1).release();
            for (CompletableFuture<Integer> future : futures) {
                Throwable reason = reasonOf(future);
                assertThat(reason == null || reason instanceof OverloadedException)
                        .isTrue();
            }
            assertThat(group.agreedPages()).hasSize(bound + 2);
        }
    }

    @Test
    void full_mailbox_rejects_proposals_and_reads() throws Exception {
        NodeOptions narrow = new NodeOptions(50_000, 10, 50_000, 10_000, LiveGroup.NO_SNAPSHOTS);
        try (LiveGroup group = new LiveGroup(folder, 1, LiveGroup.RAFT, narrow)) {
            group.commit();
            List<CompletableFuture<?>> futures = new ArrayList<>();
            for (int i = 0; i < 20_000; i++) {
                futures.add(propose(group, 1, 0));
                futures.add(group.node(1).readIndex());
            }
            int rejected = 0;
            for (CompletableFuture<?> future : futures) {
                Throwable reason = reasonOf(future);
                assertThat(reason == null || reason instanceof OverloadedException)
                        .isTrue();
                rejected += reason == null ? 0 : 1;
            }
            assertThat(rejected).isPositive();
        }
    }

    @Test
    void leader_without_followers_limits_uncommitted_bytes() throws Exception {
        RaftOptions narrow = LiveGroup.RAFT.with(new Flow(1 << 16, 16, 1 << 20, 100_000, 1 << 20, 1 << 20));
        try (LiveGroup group = new LiveGroup(folder, 3, narrow, LiveGroup.OPTIONS)) {
            group.commit();
            long leader = group.leader();
            group.members().stream().filter(member -> member != leader).forEach(group.network()::cut);
            List<CompletableFuture<Integer>> futures = new ArrayList<>();
            for (int i = 0; i < 5_000; i++) {
                futures.add(propose(group, leader, 1_000));
            }
            long last = group.node(leader).status().last().index();
            assertThat(last).isLessThan(200);
            group.members().forEach(group.network()::heal);
            group.commit();
            group.stop(leader);
            for (CompletableFuture<Integer> future : futures) {
                Throwable reason = reasonOf(future);
                assertThat(reason == null || reason instanceof RaftException).isTrue();
            }
            assertThat(futures.stream().filter(CompletableFuture::isCompletedExceptionally))
                    .hasSizeGreaterThan(4_800);
        }
    }

    @Test
    void lost_proposal_has_an_unknown_outcome_after_the_timeout() throws Exception {
        NodeOptions impatient = new NodeOptions(50_000, 65_536, 50_000, 40, LiveGroup.NO_SNAPSHOTS);
        try (LiveGroup group = new LiveGroup(folder, 3, LiveGroup.RAFT, impatient)) {
            group.commit();
            long lonely = group.follower();
            group.network().cut(lonely);
            assertThat(reasonOf(propose(group, lonely, 0)))
                    .isInstanceOfAny(ProposalOutcomeUnknownException.class, NotLeaderException.class);
            assertThat(reasonOf(group.node(lonely).readIndex())).isInstanceOf(NotLeaderException.class);
        }
    }

    private static CompletableFuture<Integer> propose(LiveGroup group, long member, int paddingBytes) {
        long request = group.newRequest();
        return group.node(member).propose(request, RecordingStateMachine.command(request, paddingBytes));
    }

    /** Waits for the future, and returns the exception or null. */
    private static @Nullable Throwable reasonOf(CompletableFuture<?> future) {
        try {
            Object unused = future.get(GroupObserver.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            return null;
        } catch (ExecutionException failed) {
            return failed.getCause();
        } catch (InterruptedException | TimeoutException hanging) {
            throw new AssertionError("a future was left hanging", hanging);
        }
    }
}
