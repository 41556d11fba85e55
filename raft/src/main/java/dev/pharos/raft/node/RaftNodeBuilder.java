package dev.pharos.raft.node;

import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.RaftOptions;
import dev.pharos.raft.statemachine.AppendListener;
import dev.pharos.raft.statemachine.RaftObserver;
import dev.pharos.raft.statemachine.StateMachine;
import dev.pharos.raft.storage.LogIdentity;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.storage.RecoveredLog;
import dev.pharos.raft.storage.WalWrite;
import dev.pharos.raft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Configures and starts a member; see {@link RaftNode#builder}. Not thread-safe. */
public final class RaftNodeBuilder<R> {
    private static final long FIRST_TERM = 1;

    final long self;
    final StateMachine<R> machine;
    final MemberStorage storage;
    final Transport transport;
    RaftOptions raftOptions = RaftOptions.defaults();
    NodeOptions nodeOptions = NodeOptions.defaults();
    RaftObserver observer = new RaftObserver() {};
    LongSupplier nanoClock = System::nanoTime;

    /** Not {@code RandomGenerator.getDefault()}, which JDK 17 cannot find from an isolated class loader. */
    RandomGenerator random = new SplittableRandom();

    AppendListener appendListener = AppendListener.NONE;
    Duration tickInterval = Duration.ofMillis(100);
    private LogIdentity identity;
    private List<MembershipChange> founders = List.of();
    private Optional<ForceNewCluster> forceNewCluster = Optional.empty();

    RaftNodeBuilder(long self, StateMachine<R> machine, MemberStorage storage, Transport transport) {
        if (self == 0) {
            throw new IllegalArgumentException("the member ID must not be 0");
        }
        this.self = self;
        this.machine = machine;
        this.storage = storage;
        this.transport = transport;
        this.identity = new LogIdentity(self, 0);
    }

    /** Sets the options of the protocol. */
    public RaftNodeBuilder<R> options(RaftOptions options) {
        this.raftOptions = options;
        return this;
    }

    /** Sets the limits of the member, and when it takes snapshots. */
    public RaftNodeBuilder<R> options(NodeOptions options) {
        this.nodeOptions = options;
        return this;
    }

    /** Sets the observer of elections, writes and failures. */
    public RaftNodeBuilder<R> observer(RaftObserver observer) {
        this.observer = observer;
        return this;
    }

    /** Sets the listener for commands that enter this member's log. */
    public RaftNodeBuilder<R> appendListener(AppendListener listener) {
        this.appendListener = listener;
        return this;
    }

    /** Sets the clock for the ticks, which must be monotonic. */
    public RaftNodeBuilder<R> nanoClock(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        return this;
    }

    /**
     * Sets the random source for election timeouts and for the id of this run. With a fixed seed, a run can be
     * repeated.
     */
    public RaftNodeBuilder<R> random(RandomGenerator random) {
        this.random = random;
        return this;
    }

    /** Sets the length of a tick, the unit of all timeouts. The default is 100 ms. */
    public RaftNodeBuilder<R> tickInterval(Duration interval) {
        if (interval.isZero() || interval.isNegative()) {
            throw new IllegalArgumentException("the tick interval must be positive: " + interval);
        }
        this.tickInterval = interval;
        return this;
    }

    /** Sets the id of the cluster, which is stored in a new log. */
    public RaftNodeBuilder<R> clusterId(long clusterId) {
        this.identity = new LogIdentity(self, clusterId);
        return this;
    }

    /**
     * Bootstraps a new group with the other members that use exactly the same list, unless it has already done so
     * according to its log. Without this, a member with an empty log waits until it is added to a group. If a founding
     * member has lost its disk, it must not bootstrap the group again, because its votes are lost. Remove it, and add
     * it with a new id.
     */
    public RaftNodeBuilder<R> founding(List<MembershipChange> founders) {
        this.founders = List.copyOf(founders);
        return this;
    }

    /**
     * Lets the member continue alone with its log after the majority of its group was lost permanently. This removes
     * all other members and commits everything in the log. It has no effect if there is no log, or if the member is
     * already alone. The other members must not be running, since they aren't asked. {@link #start} throws an
     * IllegalStateException if this member isn't in the group.
     *
     * @param promotion the change that makes this member a voter if it is a learner
     */
    public RaftNodeBuilder<R> forceNewCluster(MembershipChange promotion) {
        this.forceNewCluster = Optional.of(new ForceNewCluster(self, promotion));
        return this;
    }

    /**
     * Recovers or creates the log and starts the member's threads. From then on, the node owns the storage and closes
     * it.
     *
     * @throws dev.pharos.raft.storage.disk.StorageException if the log can't be read; the caller must then close the
     *     storage
     */
    public RaftNode<R> start() {
        return new RaftNode<>(this);
    }

    /** Returns a clock that counts the ticks since this call. */
    LongSupplier tickClock() {
        LongSupplier clock = nanoClock;
        long start = clock.getAsLong();
        long interval = tickInterval.toNanos();
        return () -> (clock.getAsLong() - start) / interval;
    }

    RecoveredLog openLog() {
        if (!storage.exists()) {
            return withFounders(storage.create(identity));
        }
        RecoveredLog log = withFounders(storage.recover());
        return forceNewCluster.map(alone -> alone.in(log, machine.recovered())).orElse(log);
    }

    NodeComponents<R> assemble(Executor snapshotExecutor, Consumer<Throwable> onFailure) {
        return new NodeComponents<>(this, openLog(), snapshotExecutor, onFailure);
    }

    /**
     * Adds the first entries of a new group to a log that doesn't have all of them, because it is new or was torn by a
     * crash. There is one membership change for each founding member. They are the same on all founding members, have
     * term 1 and are committed from the start. A member that joins later receives them, or a snapshot, from the leader.
     */
    private RecoveredLog withFounders(RecoveredLog log) {
        if (founders.isEmpty() || isFounded(log)) {
            return log;
        }
        List<Entry> entries = new ArrayList<>();
        for (MembershipChange founder : founders) {
            entries.add(new Entry(
                    EntryType.CHANGE,
                    FIRST_TERM,
                    entries.size() + 1L,
                    MembershipChangeCodec.encode(EntryType.CHANGE, founder)));
        }
        HardState committed = new HardState(FIRST_TERM, 0, entries.size());
        log.log().persist(List.of(WalWrite.of(committed, entries)));
        log.log().handOver();
        return new RecoveredLog(log.identity(), log.snapshot(), committed, entries, log.log());
    }

    /**
     * The founding entries are one write that ends with its commit index. Before it is complete, the member has
     * sent no messages.
     */
    private static boolean isFounded(RecoveredLog log) {
        HardState state = log.hardState();
        return state.commit() > 0 || state.vote() != 0 || state.term() > FIRST_TERM;
    }
}
