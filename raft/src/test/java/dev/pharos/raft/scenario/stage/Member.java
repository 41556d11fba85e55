package dev.pharos.raft.scenario.stage;

import dev.pharos.raft.core.RaftCore;
import dev.pharos.raft.core.Ready;
import dev.pharos.raft.core.Ready.DiskReadRequest;
import dev.pharos.raft.core.Ready.Write;
import dev.pharos.raft.log.RaftLog;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.Snapshot;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** A member: its core, and the work of the node's threads, which is done when the scenario says so. */
public final class Member {
    /** Work that was handed to the state machine: a snapshot or entries. */
    private record Job(Optional<Snapshot> restore, List<Entry> entries) {}

    private final MemberSetup setup;
    private final Network network;
    private final FixedTimeout chance;
    private final MemberDisk disk = new MemberDisk();
    private final Deque<Write> writes = new ArrayDeque<>();
    private final Deque<Job> jobs = new ArrayDeque<>();
    private final Deque<DiskReadRequest> diskReads = new ArrayDeque<>();
    private CommandListMachine machine;
    private Optional<RaftCore> core;

    Member(MemberSetup setup, Network network) {
        this.setup = setup;
        this.network = network;
        this.chance =
                new FixedTimeout(setup.timeoutTicks() - setup.options().timing().electionTicks());
        start();
    }

    public long id() {
        return setup.id();
    }

    public RaftCore core() {
        return core.orElseThrow(() -> new ScenarioException("member " + id() + " is down"));
    }

    public boolean isUp() {
        return core.isPresent();
    }

    public CommandListMachine machine() {
        return machine;
    }

    /** Sets the election timeout, from the next random one on. */
    public void setTimeout(int ticks) {
        chance.comeOutAs(ticks - setup.options().timing().electionTicks());
    }

    /** Sets the content of the disk before the first start. */
    public void preset(List<Entry> entries, HardState hardState) {
        crash();
        disk.preset(entries, hardState);
        start();
    }

    /** Loses everything that isn't on disk, and the messages that were waiting for it. */
    public void crash() {
        core = Optional.empty();
        writes.clear();
        jobs.clear();
        diskReads.clear();
    }

    /** Crashes during the oldest write. Everything except its last record, the hard state, is on disk. */
    public void tear() {
        disk.writeWithoutHardState(writes.removeFirst());
        crash();
    }

    public void start() {
        machine = new CommandListMachine(setup.founding());
        if (!disk.snapshot().isNone()) {
            machine.restore(disk.snapshot());
        }
        RaftLog log = new RaftLog(
                disk.snapshot(),
                disk.entries(),
                disk.hardState(),
                machine.applied().index());
        core = Optional.of(new RaftCore(
                new RaftCore.Start(id(), setup.options(), disk.hardState(), log, machine.membership(), chance)));
    }

    /** Takes the output of the core, sends the messages that needn't wait, and queues the rest. */
    public boolean ready(Transcript out) {
        Ready ready = core().ready();
        if (ready.isEmpty()) {
            return false;
        }
        out.line(id() + " ready");
        ReadyText.describe(withSnapshotData(ready), network, out);
        ready.sendNow().forEach(message -> send(message, out));
        ready.write().ifPresent(writes::addLast);
        diskReads.addAll(ready.diskReads());
        ready.restore().ifPresent(snapshot -> jobs.addLast(new Job(Optional.of(snapshot), List.of())));
        if (!ready.committed().isEmpty()) {
            jobs.addLast(new Job(Optional.empty(), ready.committed()));
        }
        return true;
    }

    private Ready withSnapshotData(Ready ready) {
        List<RaftMessage> now =
                ready.sendNow().stream().map(this::withSnapshotData).toList();
        return new Ready(
                ready.write(),
                now,
                ready.restore(),
                ready.committed(),
                ready.reads(),
                ready.diskReads(),
                ready.events());
    }

    /** The core only names a snapshot. Adds the data from the disk if it still has that snapshot. */
    private RaftMessage withSnapshotData(RaftMessage message) {
        return message instanceof InstallSnapshot install && has(install.snapshot())
                ? new InstallSnapshot(install.envelope(), disk.snapshot())
                : message;
    }

    private boolean has(Snapshot named) {
        return disk.snapshot().at().equals(named.at());
    }

    private void send(RaftMessage message, Transcript out) {
        if (message instanceof InstallSnapshot install && !has(install.snapshot())) {
            out.detail("snapshot " + install.snapshot().at() + " is gone, not sent");
            core().snapshotFailed(message.to());
        } else {
            network.send(withSnapshotData(message));
        }
    }

    public boolean hasWrites() {
        return !writes.isEmpty();
    }

    /**
     * Completes the oldest write: stores it, sends the messages that waited for it, and then confirms it to the core.
     */
    public Write persistNext() {
        Write write = writes.removeFirst();
        disk.write(write);
        write.sendAfter().forEach(network::send);
        core().persisted(write.number());
        return write;
    }

    public boolean hasRecalls() {
        return !diskReads.isEmpty();
    }

    /**
     * Completes the oldest request to read from disk, with as many entries as fit into a message, or none if they are
     * gone.
     */
    public List<Entry> recallNext(boolean gone) {
        DiskReadRequest readRequest = diskReads.removeFirst();
        long max = setup.options().flow().maxMessageBytes();
        List<Entry> read = gone ? List.of() : disk.read(readRequest.span(), max);
        core().entriesRead(readRequest, read);
        return read;
    }

    public boolean hasJobs() {
        return !jobs.isEmpty();
    }

    public void applyNext() {
        Job job = jobs.removeFirst();
        if (job.restore().isPresent()) {
            machine.restore(job.restore().get());
            core().restored(machine.applied().index());
            return;
        }
        for (Entry entry : job.entries()) {
            machine.apply(entry);
            if (entry.changesMembership()) {
                core().membershipApplied(machine.membership());
            }
        }
        core().applied(machine.applied().index());
    }

    /**
     * Takes a snapshot of the applied state. Keeps the log in memory from {@code keep} entries before it on, and the
     * log on disk from the entry {@code diskFrom} on.
     */
    public Snapshot takeSnapshot(long keep, long diskFrom) {
        Snapshot taken = machine.capture();
        disk.save(taken);
        core().snapshotTaken(taken, keep, Long.MAX_VALUE);
        core().diskStartsAt(diskFrom);
        return taken;
    }
}
