package dev.pharos.raft.storage.crash;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.simulation.disk.SimDisk;
import dev.pharos.raft.storage.LogIdentity;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.storage.RecoveredLog;
import dev.pharos.raft.storage.SnapshotMarker;
import dev.pharos.raft.storage.WalOptions;
import dev.pharos.raft.storage.WalWrite;
import dev.pharos.raft.storage.WriteAheadLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Writes to the storage, and records all written records and how many of them are guaranteed to be durable. After a
 * crash, the log must have at least the guaranteed records, and at most the written ones.
 */
final class ScriptedMember {
    static final LogIdentity IDENTITY = new LogIdentity(0xCAFEL, 0xF00DL);
    static final WalOptions OPTIONS = WalOptions.ofSegmentBytes(4096);

    private final MemberStorage storage;
    private final WriteAheadLog log;
    private final List<LogState.Step> steps;
    private int promised;

    private ScriptedMember(MemberStorage storage, RecoveredLog recovered, List<LogState.Step> steps) {
        this.storage = storage;
        this.log = recovered.log();
        this.steps = steps;
        this.promised = steps.size();
    }

    static MemberStorage storageOn(SimDisk log, SimDisk snapshots) {
        return MemberStorage.on(log, snapshots, OPTIONS, Runnable::run);
    }

    /** Creates a new member without records. */
    static ScriptedMember create(SimDisk log, SimDisk snapshots) {
        MemberStorage storage = storageOn(log, snapshots);
        return new ScriptedMember(storage, storage.create(IDENTITY), new ArrayList<>());
    }

    /** Closes and reopens the storage. */
    ScriptedMember restart(SimDisk logDisk, SimDisk snapshotDisk) {
        storage.close();
        MemberStorage reopened = storageOn(logDisk, snapshotDisk);
        return new ScriptedMember(reopened, reopened.recover(), steps);
    }

    void append(long term, long firstIndex, int... sizes) {
        persist(WalWrite.of(entries(term, firstIndex, sizes)));
    }

    void append(HardState hardState, long firstIndex, int... sizes) {
        persist(WalWrite.of(hardState, entries(hardState.term(), firstIndex, sizes)));
    }

    void hardState(long term, long vote, long commit) {
        persist(WalWrite.of(new HardState(term, vote, commit)));
    }

    /** Saves a snapshot and then writes its marker. */
    void snapshot(Snapshot snapshot) {
        storage.snapshots().save(snapshot);
        steps.add(builder -> builder.snapshot(snapshot));
        log.persist(List.of(WalWrite.of(SnapshotMarker.of(snapshot))));
        promised = steps.size();
    }

    /** Installs a snapshot from the leader, like a follower: one batch with the marker and everything else. */
    void install(Snapshot snapshot, HardState hardState, int... sizes) {
        storage.snapshots().save(snapshot);
        steps.add(builder -> builder.install(snapshot, hardState));
        List<Entry> entries = entries(hardState.term(), snapshot.at().index() + 1, sizes);
        note(entries);
        note(hardState);
        log.persist(List.of(WalWrite.restart(SnapshotMarker.of(snapshot), Optional.of(hardState), entries)));
        promised = steps.size();
    }

    void purge(int keptSnapshots, long upToIndex) {
        long unused = log.release(upToIndex, Long.MAX_VALUE);
        storage.snapshots().keepNewest(keptSnapshots);
    }

    void persist(WalWrite... writes) {
        boolean binding = false;
        HardState hardState = null;
        for (WalWrite write : writes) {
            note(write.entries());
            binding |= !write.entries().isEmpty();
            hardState = write.hardState().orElse(hardState);
        }
        if (hardState != null) {
            binding |= hardState.hasNewTermOrVote(LogState.of(steps).hardState());
            note(hardState);
        }
        log.persist(Arrays.asList(writes));
        if (binding) {
            promised = steps.size();
        }
    }

    void close() {
        storage.close();
        promised = steps.size();
    }

    private void note(List<Entry> entries) {
        entries.forEach(entry -> steps.add(builder -> builder.entry(entry)));
    }

    private void note(HardState hardState) {
        steps.add(builder -> builder.hardState(hardState));
    }

    /** Returns all states that a recovery may find now, oldest first. */
    List<LogState> possibleStates() {
        return states(promised);
    }

    /** Returns all states since the start, oldest first. */
    List<LogState> allStates() {
        return states(0);
    }

    private List<LogState> states(int first) {
        List<LogState> states = new ArrayList<>();
        for (int count = first; count <= steps.size(); count++) {
            states.add(LogState.of(steps.subList(0, count)));
        }
        return states;
    }

    static List<Entry> entries(long term, long firstIndex, int... sizes) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < sizes.length; i++) {
            entries.add(entry(term, firstIndex + i, sizes[i]));
        }
        return entries;
    }

    /** The data contains no zeros, so that only lost sectors do. */
    static Entry entry(long term, long index, int size) {
        byte[] data = new byte[size];
        for (int i = 0; i < size; i++) {
            data[i] = (byte) (1 + (index * 31 + term * 7 + i) % 255);
        }
        return new Entry(EntryType.NORMAL, term, index, Payload.wrap(data));
    }
}
