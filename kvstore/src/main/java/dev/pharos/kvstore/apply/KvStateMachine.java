package dev.pharos.kvstore.apply;

import com.google.protobuf.CodedInputStream;
import dev.pharos.kvstore.apply.AppliedStateReader.LoadedState;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.ChangeBatch.ChangeBatchListener;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.ReadMeter;
import dev.pharos.kvstore.v2store.V2Event;
import dev.pharos.kvstore.v2store.V2Exception;
import dev.pharos.kvstore.v2store.V2Store;
import dev.pharos.kvstore.validation.TxnValidator;
import dev.pharos.raft.check.Invariant;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.statemachine.ProposalResults;
import dev.pharos.raft.statemachine.SnapshotImage;
import dev.pharos.raft.statemachine.StateMachine;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/**
 * Applies the Raft log to the store, the leases, the alarms, the users and the cluster. Owned by the apply thread.
 *
 * <p>A command is an {@code InternalRaftRequest} or a v2 request, as in etcd's log, so that members of both products
 * can share a cluster. Its effect depends only on the entry and the {@link ReplicatedState}. A rejected command changes
 * nothing, and is rejected by every member. A transaction whose response is too large is different: it is applied, and
 * only its caller gets an error.
 *
 * <p>The changes of all entries in a batch become visible with one write, which also stores the applied index. After
 * that the callers get their results, and then the listeners get the changes. So a client can read what it has written,
 * and after a crash the store records exactly which entries must be applied again. That is why the write needs no sync:
 * the store is flushed only before the log is compacted.
 */
public final class KvStateMachine implements StateMachine<AppliedResult> {
    /** Receives the cluster state after each change. Called on the apply thread; must not block. */
    @FunctionalInterface
    public interface ClusterListener {
        ClusterListener NONE = cluster -> {};

        void clusterChanged(ClusterState cluster);
    }

    /** The listeners that are notified of applied entries. */
    public record Listeners(
            ChangeBatchListener changes, TermListener terms, ApplyListener applies, ClusterListener cluster) {
        public Listeners(ChangeBatchListener commits, TermListener terms) {
            this(commits, terms, ApplyListener.NONE, ClusterListener.NONE);
        }
    }

    /**
     * The limit for nested messages while parsing. Accepted requests stay below it, so none can fail here. It leaves
     * room for members of etcd, which may accept slightly deeper ones.
     */
    private static final int MAX_NESTING = 3 * TxnValidator.MAX_LEVELS;

    /** The maximum size of the responses that wait for the end of the batch; above it, the batch ends early. */
    private static final long MAX_PENDING_RESULT_BYTES = 4 << 20;

    /**
     * The maximum size of unwritten rows; above it, the batch ends early. Only deletes of many keys produce so many
     * rows from a short log.
     */
    private static final long MAX_STAGED_BYTES = 16 << 20;

    private static final System.Logger LOG = System.getLogger(KvStateMachine.class.getName());

    /** A result that waits for the end of the batch. */
    record PendingResult(long requestId, AppliedResult appliedResult) {}

    private final SnapshotInstaller installer;
    private final Listeners listeners;
    private final MembershipRules rules;
    private final List<PendingResult> pendingResults = new ArrayList<>();
    private long pendingResultBytes;
    private ActiveState state;
    private AppliedState applied;

    /** The state that entries are applied to. Installing a snapshot replaces it. */
    private record ActiveState(
            MvccStore store,
            LeaseStore leases,
            V2Store v2,
            AppliedStateWriter writer,
            CommandExecutor executor,
            MembershipApplier memberships) {
        static ActiveState of(ReplicatedState state, AppliedStateWriter writer, MembershipRules rules) {
            return new ActiveState(
                    state.store(),
                    state.leases(),
                    state.v2(),
                    writer,
                    new CommandExecutor(state),
                    new MembershipApplier(state.cluster(), rules));
        }
    }

    public KvStateMachine(LoadedState start, SnapshotInstaller installer, Listeners listeners, MembershipRules rules) {
        this.state = ActiveState.of(start.state(), start.writer(), rules);
        this.installer = installer;
        this.rules = rules;
        this.listeners = listeners;
        this.applied = start.applied();
    }

    @Override
    public AppliedState recovered() {
        return applied;
    }

    @Override
    public void apply(Entry entry, ProposalResults<AppliedResult> results) {
        if (entry.data().isEmpty()) {
            listeners.terms().termStarted(entry.term());
        } else {
            Failpoint.BEFORE_APPLY_ONE_ENTRY_NORMAL.hit();
            try {
                if (V2RequestTranslator.isV2Request(entry.data().array())) {
                    applyV2(Request.parseFrom(entry.data().array()), entry, results);
                } else {
                    applyV3(parse(entry), entry, results);
                }
            } catch (IOException malformed) {
                throw new IllegalStateException("log entry " + entry.id() + " is not a valid command", malformed);
            }
        }
        applied = new AppliedState(entry.id(), applied.membership());
        if (pendingResultBytes > MAX_PENDING_RESULT_BYTES || state.store().stagedBytes() > MAX_STAGED_BYTES) {
            batchApplied(results);
        }
    }

    /** Returns whether an entry is a request of the v2 API, or sets a member's attributes or the cluster's version. */
    public static boolean isAboutClusterOrV2(Entry entry) {
        try {
            return V2RequestTranslator.isV2Request(entry.data().array())
                    || EnumSet.of(CommandKind.CLUSTER_MEMBER_ATTR_SET, CommandKind.CLUSTER_VERSION_SET)
                            .contains(CommandKind.of(parse(entry)));
        } catch (IOException malformed) {
            throw new IllegalArgumentException("log entry " + entry.id() + " is not a valid command", malformed);
        }
    }

    private static InternalRaftRequest parse(Entry entry) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(entry.data().array());
        in.setRecursionLimit(MAX_NESTING);
        return InternalRaftRequest.parseFrom(in);
    }

    private void applyV3(InternalRaftRequest request, Entry entry, ProposalResults<AppliedResult> results) {
        long startNanos = System.nanoTime();
        long requestId = requestId(request);
        boolean awaited = results.isAwaited(requestId);
        AppliedResult appliedResult = state.executor().execute(request, entry.id(), awaited);
        listeners.applies().applied(request, appliedResult, System.nanoTime() - startNanos);
        if (awaited) {
            completeAfterBatch(requestId, appliedResult);
        }
    }

    private void applyV2(Request request, Entry entry, ProposalResults<AppliedResult> results) {
        Optional<InternalRaftRequest> aboutCluster = V2RequestTranslator.translate(request);
        if (aboutCluster.isPresent()) {
            applyV3(aboutCluster.get(), entry, results);
            return;
        }
        if (state.v2().needsNewBatch(request)) {
            batchApplied(results);
        }
        long startNanos = System.nanoTime();
        AppliedResult appliedResult = executeV2(request);
        listeners
                .applies()
                .applied(InternalRaftRequest.getDefaultInstance(), appliedResult, System.nanoTime() - startNanos);
        if (results.isAwaited(request.getID())) {
            completeAfterBatch(request.getID(), appliedResult);
        }
    }

    private AppliedResult executeV2(Request request) {
        boolean isLimited = request.hasLimits() && state.executor().areInForce(request.getLimits());
        try {
            Optional<V2Event> last =
                    state.v2().apply(request, isLimited ? request.getLimits().getChangedBytes() : Long.MAX_VALUE);
            if (isLimited && state.v2().hasPostponedExpiry(request)) {
                state.writer().saveLimitEnforced();
            }
            return last.map(AppliedResult::of).orElse(AppliedResult.EMPTY);
        } catch (V2Exception rejected) {
            return AppliedResult.rejected(rejected);
        }
    }

    private void completeAfterBatch(long requestId, AppliedResult appliedResult) {
        pendingResults.add(new PendingResult(requestId, appliedResult));
        pendingResultBytes += appliedResult.sizeBytes();
    }

    private static long requestId(InternalRaftRequest request) {
        return request.getID() != 0 ? request.getID() : request.getHeader().getID();
    }

    @Override
    public ChangeVerdict validateChange(Entry entry, MembershipChange change) {
        return state.memberships().rejectionReason(change).isPresent() ? ChangeVerdict.VETOED : ChangeVerdict.ACCEPTED;
    }

    @Override
    public void applyMembership(Entry entry, Membership membership, ProposalResults<AppliedResult> results) {
        Failpoint.BEFORE_APPLY_ONE_CONF_CHANGE.hit();
        state.memberships().apply(entry, membership).ifPresent(pendingResults::add);
        applied = new AppliedState(entry.id(), membership);
        batchApplied(results);
        listeners.cluster().clusterChanged(state.memberships().cluster());
    }

    @Override
    public void batchApplied(ProposalResults<AppliedResult> results) {
        Failpoint.COMMIT_BEFORE_PRE_COMMIT_HOOK.hit();
        state.writer().saveApplied(applied);
        state.v2().completeBatch();
        Failpoint.COMMIT_AFTER_PRE_COMMIT_HOOK.hit();
        Failpoint.BEFORE_COMMIT.hit();
        long startNanos = System.nanoTime();
        ChangeBatch batch = state.store().publish();
        listeners.applies().batchWritten(System.nanoTime() - startNanos);
        Failpoint.AFTER_COMMIT.hit();
        state.leases().completeRevokes();
        state.v2().published();
        pendingResults.forEach(
                pendingResult -> results.complete(pendingResult.requestId(), pendingResult.appliedResult()));
        pendingResults.clear();
        pendingResultBytes = 0;
        if (!batch.events().isEmpty()) {
            listeners.changes().published(batch);
        }
        state.store().awaitIndexMemory();
    }

    /** A new member may run etcd, which would apply the entries that the other members rejected for their limits. */
    @Override
    public boolean requiresSnapshotForNewMembers() {
        return state.writer().hasEnforcedLimit();
    }

    /** Returns what the conditions and the responses of all commands have read so far. */
    ReadMeter reads() {
        return state.executor().reads();
    }

    /** The store itself is the snapshot, so it is enough to flush it. */
    @Override
    public SnapshotImage capture(EntryId at, Membership membership) {
        AppliedStateWriter writer = state.writer();
        return () -> {
            long startNanos = System.nanoTime();
            writer.flush();
            listeners.applies().flushed(System.nanoTime() - startNanos);
            LOG.log(System.Logger.Level.INFO, "saved snapshot");
            return Payload.EMPTY;
        };
    }

    @Override
    public void restore(Snapshot snapshot) {
        Invariant.check(
                snapshot.at().index() > applied.applied().index(),
                "a snapshot must be newer than the applied state",
                snapshot.at().index(),
                applied.applied().index());
        Failpoint.RAFT_BEFORE_APPLY_SNAP.hit();
        LoadedState installed = installer.install(snapshot, applied);
        state = ActiveState.of(installed.state(), installed.writer(), rules);
        applied = installed.applied();
        listeners.changes().restored(installed.state().store().revision());
        listeners.cluster().clusterChanged(state.memberships().cluster());
        Failpoint.RAFT_AFTER_APPLY_SNAP.hit();
    }

    /**
     * Receives the start of a term on this member: all entries of earlier terms are applied. Called on the apply
     * thread.
     */
    public interface TermListener {
        void termStarted(long term);
    }
}
