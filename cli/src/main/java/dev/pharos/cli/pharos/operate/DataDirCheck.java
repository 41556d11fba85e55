package dev.pharos.cli.pharos.operate;

import dev.pharos.cli.pharos.operate.Diagnosis.Remedy;
import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.apply.AppliedStateReader;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DataDirContent;
import dev.pharos.raft.storage.WalRecovery.LogContent;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import dev.pharos.raft.storage.disk.StorageException;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks the files of a stopped member: all checksums, and whether its log and its store fit. It only reads. */
record DataDirCheck(DataDir dir, Diagnosis diagnosis) {

    private static final Remedy REPLACE = new Remedy(
            "Keep a copy of the directory. If other members are running, see “Replace a dead member” in"
                    + " docs/operate/operations.md. Otherwise, see docs/operate/recovery.md. To list the members:",
            "etcdctl member list -w table");

    void run(ProgressLine progress) {
        Path member = dir.root().resolve("member");
        if (!Files.isDirectory(member) || !Files.isReadable(member)) {
            throw ExitException.badArguments(
                    ByteText.ofUnicode(dir.root() + " has no directory \"member\" that this user can read;"
                            + dir.nestedDataDir()
                                    .map(nested -> " use --data-dir " + nested)
                                    .orElse(" specify a member's --data-dir")
                            + ", and run the command as the member's user"));
        }
        DiskLock lock = dir.hasMember() ? lock(member) : () -> {};
        try {
            checkDirectory(member);
            checkContent(progress);
        } catch (StorageException | BackendException damage) {
            diagnosis.add(
                    "data-damaged",
                    true,
                    "The member's files are damaged",
                    String.valueOf(damage.getMessage()),
                    REPLACE);
        } catch (IOException | UncheckedIOException unreadable) {
            throw new IllegalStateException("cannot read " + dir.root() + ": " + unreadable, unreadable);
        } finally {
            lock.close();
        }
    }

    private static DiskLock lock(Path member) {
        try {
            return FileSystemDisk.at(member).lock();
        } catch (StorageException locked) {
            throw new IllegalStateException(
                    locked.getMessage() + "; to check a running member, use pharos doctor --endpoints URL", locked);
        }
    }

    private void checkContent(ProgressLine progress) {
        DataDirContent content = dir.inspect();
        if (content instanceof DataDirContent.Broken broken && broken.isLogMissing()) {
            diagnosis.add(
                    "log-missing",
                    true,
                    "The WAL was not found",
                    broken.reason(),
                    new Remedy(
                            "Specify the member's --wal-dir. If the WAL is really lost: " + REPLACE.step(),
                            REPLACE.command()));
        } else if (content instanceof DataDirContent.Broken broken) {
            diagnosis.add("data-damaged", true, "The member cannot start", broken.reason(), REPLACE);
        } else if (content instanceof DataDirContent.EtcdMember) {
            diagnosis.skipped.add("the data: etcd wrote it, and Pharos imports it when the member starts");
        } else if (content instanceof DataDirContent.PharosMember) {
            progress.show("reading the WAL");
            LogContent log = dir.readLog();
            diagnosis.checked.add("the WAL");
            progress.show("reading the store");
            Backend.readVerified(dir.store(), rows -> {
                checkStore(new AppliedStateReader(rows), log);
                return true;
            });
        } else {
            diagnosis.skipped.add("the data: the directory is empty, or was restored and has not been used yet");
        }
    }

    private void checkStore(AppliedStateReader store, LogContent log) {
        long applied = store.applied().applied().index();
        diagnosis.checked.add("the store");
        if (applied > log.last().index()
                || (applied < log.snapshot().at().index()
                        && !dir.hasReceivedSnapshot(log.snapshot().at().index()))) {
            diagnosis.add(
                    "data-damaged",
                    true,
                    "The store and the WAL are inconsistent",
                    "the store is at entry " + applied + ", but the WAL covers entries "
                            + log.snapshot().at().index() + " to " + log.last().index()
                            + "; one of them may come from an older copy",
                    REPLACE);
        }
        for (Alarm alarm : store.alarms()) {
            boolean isFull = alarm.kind() == Alarm.Kind.NOSPACE;
            diagnosis.add(
                    isFull ? "alarm-nospace" : "alarm-corrupt",
                    true,
                    "The " + alarm.kind() + " alarm was active when this store was last written",
                    "member " + Long.toHexString(alarm.member()) + (isFull ? " was full" : " had inconsistent data"),
                    new Remedy("Start the member, and check the cluster:", "pharos doctor"));
        }
    }

    private void checkDirectory(Path member) throws IOException {
        File disk = dir.fullestDisk();
        long free = disk.getUsableSpace();
        if (DataDir.isNearlyFull(free, disk.getTotalSpace())) {
            diagnosis.add(
                    "disk-nearly-full",
                    DataDir.isCriticallyFull(free, disk.getTotalSpace()),
                    "The disk has only " + ByteSizes.format(free) + " left",
                    "",
                    new Remedy("Free some space. A member stops when its disk is full.", "df -h " + disk));
        }
        Optional<String> mode = PlatformFiles.modeIfShared(member);
        if (mode.isPresent()) {
            diagnosis.add(
                    "data-readable",
                    false,
                    "Other users of this machine can access " + member,
                    "its permissions are " + mode.get(),
                    new Remedy(
                            "Restrict access, because it contains all keys and password hashes:",
                            "chmod 700 " + member));
        }
        try (Stream<Path> files = Files.walk(member)) {
            diagnosis.files.put(
                    "files.txt",
                    files.sorted()
                            .map(file -> file.toFile().length() + " " + member.relativize(file) + "\n")
                            .collect(Collectors.joining()));
        }
    }
}
