package dev.pharos.kvstore.activestore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.activestore.ActiveStore.SnapshotInstallListener;
import dev.pharos.kvstore.activestore.ActiveStore.SnapshotInstallStep;
import dev.pharos.kvstore.activestore.ActiveStore.StoreCallbacks;
import dev.pharos.kvstore.activestore.ActiveStore.StoreLocation;
import dev.pharos.kvstore.apply.KvStateMachine;
import dev.pharos.kvstore.apply.KvStateMachine.Listeners;
import dev.pharos.kvstore.apply.MembershipRules;
import dev.pharos.kvstore.apply.ResponseHeaderFactory;
import dev.pharos.kvstore.backup.Backup;
import dev.pharos.kvstore.backup.FilledStore;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.ReceivedSnapshotFile;
import dev.pharos.kvstore.datadir.ReceivedSnapshotFiles;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions.Checkpoints;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.kvstore.watch.WatchHub;
import dev.pharos.kvstore.watch.WatchHub.WatchHubContext;
import dev.pharos.kvstore.watch.WatchHub.WatchMetricsListener;
import dev.pharos.kvstore.watch.WatchHubOptions;
import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.quorum.MembershipChanger;
import dev.pharos.raft.statemachine.StateMachine.ChangeVerdict;
import dev.pharos.raft.storage.LogIdentity;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.storage.WalOptions;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.wire.value.KeyRange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A member with a data directory. The test feeds it with entries and with snapshots of another member. */
final class MemberUnderTest implements AutoCloseable {
    private static final WalOptions SMALL_LOG = WalOptions.ofSegmentBytes(1 << 16);
    static final WatchHubOptions FEW_RECENT = WatchHubOptions.defaults().withRecentBytes(4096);

    final DataDir dir;
    final ActiveStore state;
    final WatchHub hub;
    final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private final DiskLock lock;
    private final KvStateMachine machine;
    private Membership membership;

    private MemberUnderTest(Path root, Duration timeout, Consumer<SnapshotInstallStep> progress) {
        this.dir = DataDir.at(root, Optional.empty());
        beginLog(root);
        this.lock = dir.lock(Duration.ZERO, FilledStore.LITTLE_MEMORY);
        StoreLocation location =
                new StoreLocation(dir, FilledStore.LITTLE_MEMORY, new StoreOptions(3, Duration.ZERO, 0), timeout);
        LeaseStore leases = new LeaseStore(LeaseOptions.of(2, Checkpoints.ON), () -> 0, Runnable::run);
        this.state = ActiveStore.open(
                location,
                leases,
                new ResponseHeaderFactory(0xc1, 2),
                new StoreCallbacks(failures::add, steps(progress)));
        this.hub = WatchHub.start(
                state.history(),
                FEW_RECENT,
                WatchHubContext.of(
                        new WatchMetricsListener() {
                            @Override
                            public void eventsSent(long more) {}

                            @Override
                            public void gauges(Gauges now) {}
                        },
                        failures::add,
                        () -> {}));
        this.machine =
                new KvStateMachine(state.state(), state, new Listeners(hub, term -> {}), MembershipRules.defaults());
        this.membership = machine.recovered().membership();
    }

    /** A replaced store is deleted as soon as it has no readers. */
    static MemberUnderTest start(Path root) {
        return new MemberUnderTest(root, Duration.ZERO, step -> {});
    }

    private static SnapshotInstallListener steps(Consumer<SnapshotInstallStep> progress) {
        return new SnapshotInstallListener() {
            @Override
            public void stepCompleted(SnapshotInstallStep step) {
                progress.accept(step);
            }
        };
    }

    static MemberUnderTest start(Path root, Consumer<SnapshotInstallStep> progress) {
        return new MemberUnderTest(root, Duration.ZERO, progress);
    }

    /** A replaced store stays until the next one is installed. */
    static MemberUnderTest patient(Path root) {
        return new MemberUnderTest(root, Duration.ofHours(1), step -> {});
    }

    /** The content of the log doesn't matter, but a store without a log counts as damaged. */
    private static void beginLog(Path root) {
        if (Files.exists(root.resolve("member"))) {
            return;
        }
        try (MemberStorage storage = MemberStorage.inDirectory(root.resolve("member"), SMALL_LOG, Runnable::run)) {
            storage.create(new LogIdentity(2, 0xc1));
        }
    }

    long applied() {
        return machine.recovered().applied().index();
    }

    MemberUnderTest apply(EntryLog log) {
        return apply(log, log.last());
    }

    /** Applies the entries in batches of up to five. */
    MemberUnderTest apply(EntryLog log, long through) {
        int count = 0;
        for (Entry entry : log.between(applied(), through)) {
            if (entry.changesMembership()) {
                MembershipChange change = MembershipChangeCodec.decode(entry);
                if (machine.validateChange(entry, change) == ChangeVerdict.ACCEPTED) {
                    membership = MembershipChanger.apply(membership, change).membership();
                }
                machine.applyMembership(entry, membership, (id, appliedResult) -> {});
            } else {
                machine.apply(entry, (id, appliedResult) -> {});
            }
            if (++count % 5 == 0) {
                machine.batchApplied((id, appliedResult) -> {});
            }
        }
        machine.batchApplied((id, appliedResult) -> {});
        return this;
    }

    /** Installs a snapshot as the leader sends it and the Raft library passes it on. */
    MemberUnderTest installFrom(MemberUnderTest other) {
        return restore(receiveFrom(other));
    }

    MemberUnderTest restore(Snapshot snapshot) {
        machine.restore(snapshot);
        membership = snapshot.membership();
        return this;
    }

    Snapshot receiveFrom(MemberUnderTest other) {
        try (MemberSnapshot outgoing = MemberSnapshot.of(other.state.backend(), Integer.MAX_VALUE)) {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            outgoing.writeTo(body);
            assertThat(body.size()).isEqualTo((int) outgoing.sizeBytes());
            receive(outgoing.snapshot(), body.toByteArray());
            return outgoing.snapshot();
        }
    }

    void receive(Snapshot snapshot, byte[] body) {
        ReceivedSnapshotFile received =
                new ReceivedSnapshotFiles(dir).begin(snapshot.at().index());
        int half = body.length / 2;
        received.write(ByteBuffer.wrap(body, 0, half));
        received.write(ByteBuffer.wrap(body, half, body.length - half));
        received.complete();
    }

    /** The names of the stores in the member's directory. */
    List<String> stores() {
        return names(dir.store().getParent(), "kv");
    }

    List<String> received() {
        return names(dir.snapshots(), "0").stream()
                .filter(name -> name.contains(".snap.db"))
                .toList();
    }

    private static List<String> names(Path folder, String beginning) {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith(beginning))
                    .sorted()
                    .toList();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The state that all members have in common at the same index. */
    Map<String, Object> facts() {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("applied", machine.recovered());
        facts.put("revision", state.store().revision());
        facts.put("compacted", state.store().compactRevision());
        facts.put("hash", state.store().hash().hashKv(0).hash());
        facts.put("rows", Backup.hash(state.backend()));
        facts.put(
                "pairs",
                state.store().view().range(RangeQuery.of(KeyRange.all())).kvs());
        facts.put("logical bytes", state.store().logicalBytes());
        facts.put("alarms", state.replicatedState().alarms().active());
        facts.put("cluster", state.replicatedState().cluster().state());
        LeaseStore leases = state.replicatedState().leases();
        long[] ids = leases.ids();
        Arrays.sort(ids);
        List<Object> all = new ArrayList<>();
        for (long id : ids) {
            all.add(leases.find(id).orElseThrow());
            all.add(leases.keysOf(id));
        }
        facts.put("leases", all);
        return facts;
    }

    @Override
    public void close() {
        try {
            hub.close();
            state.close();
        } finally {
            lock.close();
        }
        assertThat(failures).isEmpty();
    }
}
