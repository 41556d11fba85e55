package dev.pharos.kvstore.operations;

import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.apply.ApplyCost;
import dev.pharos.kvstore.apply.ReplicatedState;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Authorizer;
import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.proposal.LinearizableReads;
import dev.pharos.kvstore.proposal.Proposer;
import dev.pharos.raft.core.RaftStatus;
import dev.pharos.raft.node.RaftNode;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequestOrBuilder;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import java.util.function.Supplier;

/**
 * The parts of this member that the operations use. Thread-safe.
 *
 * @param state called for each request, because a snapshot may replace the whole state between two requests
 */
public record MemberContext(
        RaftNode<AppliedResult> node,
        Proposer proposer,
        LinearizableReads reads,
        Supplier<ReplicatedState> state,
        OperationListener listener,
        ClusterLimits limits) {

    public ReplicatedState applied() {
        return state.get();
    }

    public MvccStore store() {
        return applied().store();
    }

    public ClusterState cluster() {
        return applied().cluster().state();
    }

    public AuthState auth() {
        return applied().auth().state();
    }

    /** Returns an authorizer for one request, with the permissions that this member has applied. */
    public Authorizer authorizer(Caller caller) {
        return new Authorizer(auth(), applied().leases(), caller);
    }

    /** Returns the writes that the member makes by itself. Those of clients go through the {@link WriteGate}. */
    public MemberWrites ownWrites() {
        return new MemberWrites(proposer, listener);
    }

    /** Returns what a command would cost now, or rejects the command if it exceeds the limits. */
    ApplyCost checkCost(InternalRaftRequestOrBuilder command) {
        return ApplyCost.check(
                command,
                limits.current().perCommand(),
                store().view().index(),
                applied().leases());
    }

    public RaftStatus status() {
        return node.status();
    }

    public long memberId() {
        return applied().headerFactory().memberId();
    }

    public boolean isLeader() {
        return status().leader() == memberId();
    }

    /** Returns whether this member is a learner, which rejects most client requests. */
    public boolean isLearner() {
        return status().membership().isLearner(memberId());
    }

    /** Returns a response header with the given revision. */
    public ResponseHeader header(long revision) {
        return applied().headerFactory().at(revision, status().term());
    }

    /** Returns a response header with the current revision. */
    public ResponseHeader header() {
        return header(store().revision());
    }
}
