package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.alarm.AlarmStore;
import dev.pharos.kvstore.apply.AppliedStateReader.LoadedState;
import dev.pharos.kvstore.apply.KvStateMachine.Listeners;
import dev.pharos.kvstore.auth.AuthStore;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.CrashCopies;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterStateStore;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions.Checkpoints;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.kvstore.v2store.V2Store;
import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.MembershipChange.Step;
import dev.pharos.raft.model.MembershipChange.StepKind;
import dev.pharos.raft.model.MembershipChange.Transition;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.quorum.MembershipChanger;
import dev.pharos.raft.statemachine.ProposalResults;
import dev.pharos.raft.statemachine.StateMachine.ChangeVerdict;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.etcdserverpb.Request;
import dev.pharos.wire.proto.etcdserverpb.RequestHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;

/** A state machine with a store, to which a test applies entries; each call is one batch. */
final class MachineUnderTest implements AutoCloseable {
    static final long CLUSTER = 0xc1;
    static final long MEMBER = 0x8e9e05c52164694dL;
    static final long TERM = 3;
    private static final StoreOptions STORE = new StoreOptions(3, Duration.ZERO, 10);
    private static final BackendOptions LITTLE_MEMORY = new BackendOptions(4 << 20, 4 << 20, 2);

    final List<ChangeBatch> commits = new ArrayList<>();
    final List<Long> terms = new ArrayList<>();
    private final CrashCopies copies;
    private final Map<Long, AppliedResult> answers = new HashMap<>();
    private final List<Long> answeredAt = new ArrayList<>();
    private final List<List<Entry>> log = new ArrayList<>();
    private Path folder;
    private Backend backend;
    private ReplicatedState parts;
    private KvStateMachine machine;
    private Membership membership = Membership.EMPTY;
    private long lastIndex;
    private long lastRequest;

    MachineUnderTest(Path home) {
        this.copies = new CrashCopies(home);
        this.folder = copies.first();
        open();
    }

    /** Creates this member as the only one, with the first entry. */
    static MachineUnderTest founded(Path home) {
        MachineUnderTest machine = new MachineUnderTest(home);
        machine.change(
                StepKind.ADD_VOTER,
                MEMBER,
                MemberJson.write(ClusterMember.voter(MEMBER, List.of("http://localhost:2380"))));
        return machine;
    }

    private void open() {
        backend = Backend.open(folder, LITTLE_MEMORY);
        AppliedStateReader stored = new AppliedStateReader(backend);
        LeaseStore leases = new LeaseStore(LeaseOptions.of(2, Checkpoints.ON), () -> 0, Runnable::run);
        leases.restore(stored.leases());
        MvccStore store = MvccStore.open(backend, STORE, leases::attach);
        AppliedStateWriter rows = new AppliedStateWriter(backend, store);
        V2Store v2 = new V2Store(backend, store, stored.cluster());
        parts = new ReplicatedState(
                store,
                leases,
                rows,
                new AlarmStore(stored.alarms(), rows),
                new ClusterStateStore(stored.cluster(), rows, v2::clusterChanged),
                new AuthStore(stored.auth(), rows),
                v2,
                new ResponseHeaderFactory(CLUSTER, MEMBER));
        machine = new KvStateMachine(
                new LoadedState(parts, rows, stored.applied()),
                SnapshotInstaller.NONE,
                new Listeners(commits::add, terms::add),
                MembershipRules.defaults());
    }

    ReplicatedState parts() {
        return parts;
    }

    MvccStore store() {
        return parts.store();
    }

    KvStateMachine machine() {
        return machine;
    }

    long lastIndex() {
        return lastIndex;
    }

    /** Applies one batch and returns the results in the order of the requests. */
    List<AppliedResult> apply(InternalRaftRequest.Builder... requests) {
        List<Entry> batch = new ArrayList<>();
        List<Long> ids = new ArrayList<>();
        for (InternalRaftRequest.Builder request : requests) {
            long id = ++lastRequest;
            ids.add(id);
            batch.add(entry(request.setHeader(RequestHeader.newBuilder().setID(id))
                    .build()
                    .toByteArray()));
        }
        feed(batch);
        return ids.stream().map(id -> Objects.requireNonNull(answers.get(id))).toList();
    }

    AppliedResult applyOne(InternalRaftRequest.Builder request) {
        return apply(request).get(0);
    }

    /** Applies an entry that contains something other than a current request. */
    void applyRaw(byte[] data) {
        feed(List.of(entry(data)));
    }

    /** Applies v2 requests as one batch and returns their results. */
    List<AppliedResult> applyV2(List<Request.Builder> requests) {
        long firstId = lastRequest + 1;
        feed(requests.stream()
                .map(request -> entry(request.setID(++lastRequest).build().toByteArray()))
                .toList());
        return LongStream.rangeClosed(firstId, lastRequest)
                .mapToObj(answers::get)
                .toList();
    }

    Backend backend() {
        return backend;
    }

    /** Applies the first entry of a leader. */
    void begin() {
        feed(List.of(entry(new byte[0])));
    }

    private Entry entry(byte[] data) {
        return new Entry(EntryType.NORMAL, TERM, ++lastIndex, Payload.wrap(data));
    }

    void change(StepKind kind, long member, String context) {
        MembershipChange change =
                new MembershipChange(Transition.AUTO, List.of(new Step(kind, member)), Payload.utf8(context));
        Payload data = MembershipChangeCodec.encode(EntryType.CHANGE, change);
        feed(List.of(new Entry(EntryType.CHANGE, TERM, ++lastIndex, data)));
    }

    private void feed(List<Entry> batch) {
        log.add(batch);
        applyBatch(batch);
    }

    private void applyBatch(List<Entry> batch) {
        applyBatch(batch, (requestId, appliedResult) -> {
            answers.put(requestId, appliedResult);
            answeredAt.add(machine.recovered().applied().index());
        });
    }

    /** The applied index at the time of each result. */
    List<Long> answeredAt() {
        return answeredAt;
    }

    private void applyBatch(List<Entry> batch, ProposalResults<AppliedResult> results) {
        for (Entry entry : batch) {
            if (entry.changesMembership()) {
                MembershipChange change = MembershipChangeCodec.decode(entry);
                if (machine.validateChange(entry, change) == ChangeVerdict.ACCEPTED) {
                    membership = MembershipChanger.apply(membership, change).membership();
                }
                machine.applyMembership(entry, membership, results);
            } else {
                machine.apply(entry, results);
            }
        }
        machine.batchApplied(results);
    }

    boolean wasAnswered(long requestId) {
        return answers.containsKey(requestId);
    }

    /** Applies the entries of another machine in other batches, without waiting for results. */
    void replay(MachineUnderTest other) {
        for (List<Entry> batch : other.log) {
            batch.forEach(entry -> applyBatch(List.of(entry), new IgnoredResults()));
        }
    }

    private static final class IgnoredResults implements ProposalResults<AppliedResult> {
        @Override
        public void complete(long requestId, AppliedResult appliedResult) {
            throw new AssertionError("nobody waits for the answer to " + requestId);
        }

        @Override
        public boolean isAwaited(long requestId) {
            return false;
        }
    }

    /**
     * Continues with the files as a crash would leave them, and applies the missing entries again, as the Raft library
     * does.
     */
    void crash() {
        Path next = copies.of(folder);
        close();
        folder = next;
        open();
        catchUp();
    }

    /** Closes the machine and opens it again. */
    void restart() {
        machine.capture(machine.recovered().applied(), membership).save();
        close();
        open();
        catchUp();
    }

    private void catchUp() {
        long recovered = machine.recovered().applied().index();
        membership = machine.recovered().membership();
        for (List<Entry> batch : log) {
            List<Entry> behind =
                    batch.stream().filter(entry -> entry.index() > recovered).toList();
            if (!behind.isEmpty()) {
                applyBatch(behind);
            }
        }
    }

    void flush() {
        backend.flush();
    }

    /** All rows except counters and metadata, as text. */
    Map<String, String> rows() {
        Map<String, String> rows = new TreeMap<>();
        for (ColumnFamily family : ColumnFamily.values()) {
            if (family != ColumnFamily.META) {
                try (BackendCursor cursor = backend.scan(family)) {
                    while (cursor.next()) {
                        rows.put(family + "/" + hex(cursor.key()), hex(cursor.value()));
                    }
                }
            }
        }
        return rows;
    }

    AppliedStateReader stored() {
        return new AppliedStateReader(backend);
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    @Override
    public void close() {
        parts.store().close();
        backend.close();
    }
}
