package dev.pharos.kvstore.offline;

import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.apply.AppliedStateReader;
import dev.pharos.kvstore.apply.MembershipRules;
import dev.pharos.kvstore.apply.ReplicatedState;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.kvstore.backup.Backup;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DataDirContent;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.kvstore.datadir.UnusableDataDirException;
import dev.pharos.raft.storage.WalRecovery.LogContent;
import dev.pharos.raft.storage.disk.StorageException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * The data of a stopped member. The caller must ensure that the member is not running.
 *
 * @param copy a copy of the store with all log entries applied, because any of them may have been acknowledged
 * @param cluster the cluster state of the copy; the revision and the alarm also come from the copy
 * @param lastChange when the member last applied a change of the keys
 */
public record StoppedMember(
        DataDir dir,
        DataDir copy,
        LogContent log,
        ClusterState cluster,
        long revision,
        boolean hasCorruptionAlarm,
        Optional<Instant> lastChange) {
    /**
     * Reads and checks the whole log and the store.
     *
     * @param scratch a new directory with room for a copy of the store; the caller deletes it
     * @throws UnusableDataDirException if the log or the store is missing or damaged, or they are inconsistent
     */
    public static StoppedMember read(DataDir dir, Path scratch) {
        DataDirContent content = dir.inspect();
        if (content instanceof DataDirContent.RestoredFromBackup) {
            throw new IllegalStateException(dir.root() + " has already been recovered or restored; start the member");
        }
        if (!(content instanceof DataDirContent.PharosMember)) {
            throw new UnusableDataDirException(
                    content instanceof DataDirContent.Broken broken
                            ? broken.reason()
                            : "there is no Pharos data in " + dir.root());
        }
        LogContent log;
        try {
            log = dir.readLog();
            requireContinuous(
                    Backend.readVerified(
                            dir.store(),
                            rows -> new AppliedStateReader(rows)
                                    .applied()
                                    .applied()
                                    .index()),
                    log);
        } catch (StorageException | BackendException damage) {
            throw new UnusableDataDirException(dir.root() + " is damaged: " + damage.getMessage(), damage);
        }
        try {
            Optional<Instant> lastChange = Files.exists(dir.timeline())
                    ? Optional.of(Files.getLastModifiedTime(dir.timeline()).toInstant())
                    : Optional.empty();
            DataDir copy = DataDir.at(scratch, Optional.empty());
            DurableDirectories.copyFiles(dir.store(), copy.store());
            try (LogReplay replay = open(copy)) {
                replay.apply(log.entries());
                ReplicatedState state = replay.store().replicatedState();
                return new StoppedMember(
                        dir,
                        copy,
                        log,
                        state.cluster().state(),
                        state.store().view().revision(),
                        state.alarms().isActive(Alarm.Kind.CORRUPT),
                        lastChange);
            }
        } catch (StorageException | BackendException | IOException failure) {
            // This member may be the best survivor, so a recovery must not continue without it.
            throw new IllegalStateException(
                    dir.root() + " is intact, but processing its temporary copy in " + scratch + " failed: "
                            + failure.getMessage()
                            + "; free disk space there or set TMPDIR, make sure"
                            + " that the member is stopped, and try again",
                    failure);
        }
    }

    private static void requireContinuous(long applied, LogContent log) {
        if (applied < log.snapshot().at().index() || applied > log.last().index()) {
            throw new UnusableDataDirException("the store is at entry " + applied + ", but the Raft log covers entries "
                    + log.snapshot().at().index() + " to " + log.last().index()
                    + "; if the member was receiving a snapshot, start the"
                    + " member briefly so that it installs the snapshot");
        }
    }

    private static LogReplay open(DataDir copy) {
        return new LogReplay(copy, BackendOptions.defaults(), new MembershipRules(Integer.MAX_VALUE));
    }

    /** Writes a backup of the copy, without a digest. */
    public void writeBackup(OutputStream out) {
        try (LogReplay replay = open(copy);
                Backup backup = Backup.of(replay.store().backend())) {
            backup.writeTo(out);
        }
    }
}
