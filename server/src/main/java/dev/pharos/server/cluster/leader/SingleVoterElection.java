package dev.pharos.server.cluster.leader;

import static dev.pharos.wire.internal.DetachedFutures.repeat;

import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.raft.core.RaftStatus;
import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.node.RaftNode;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Lets the only voter of a cluster elect itself without waiting for the election timeout. It can only do so once it has
 * applied that it is a voter. Checks on the timer until there is a leader, or several voters.
 */
public final class SingleVoterElection implements Runnable {
    private static final long CHECK_INTERVAL_MILLIS = 5;

    private final RaftNode<AppliedResult> node;
    private final MemberSet self;
    private final AtomicReference<Future<?>> schedule = new AtomicReference<>();

    private SingleVoterElection(RaftNode<AppliedResult> node, long memberId) {
        this.node = node;
        this.self = MemberSet.of(memberId);
    }

    public static void start(RaftNode<AppliedResult> node, long memberId, ScheduledExecutorService timer) {
        SingleVoterElection election = new SingleVoterElection(node, memberId);
        election.schedule.set(repeat(timer, election, 0, CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS));
    }

    @Override
    public void run() {
        RaftStatus status = node.status();
        MemberSet voters = status.membership().voters();
        if (status.leader() == 0 && voters.equals(self)) {
            node.campaign();
        } else if (!voters.isEmpty()) {
            cancel();
        }
    }

    private void cancel() {
        Future<?> current = schedule.get();
        if (current != null) {
            current.cancel(false);
        }
    }
}
