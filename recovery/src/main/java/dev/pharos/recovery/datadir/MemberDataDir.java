package dev.pharos.recovery.datadir;

import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import dev.pharos.raft.storage.disk.StorageException;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The data directory of a stopped member. */
record MemberDataDir(Path root, Owner owner) {
    private static final int CONFLICT_EXIT_CODE = 75;

    /** The server that wrote the data directory. */
    enum Owner {
        PHAROS,
        /** Also for a directory that was restored and on which no server has started yet. */
        ETCD
    }

    /** @throws ExitException if the directory holds no member */
    static MemberDataDir at(Path root) {
        if (Files.isDirectory(DataDir.at(root, Optional.empty()).store())) {
            return new MemberDataDir(root, Owner.PHAROS);
        }
        Path database = database(root);
        if (!Files.isRegularFile(database)) {
            throw ExitException.error("stat " + database + ": no such file or directory");
        }
        return new MemberDataDir(root, Owner.ETCD);
    }

    private static Path database(Path root) {
        return root.resolve("member").resolve("snap").resolve("db");
    }

    /** The key-value store of a member of Pharos. */
    Path store() {
        return DataDir.at(root, Optional.empty()).store();
    }

    /** The database file of a member of etcd. */
    Path database() {
        return database(root);
    }

    Path member() {
        return root.resolve("member");
    }

    Path wal() {
        return member().resolve("wal");
    }

    /** Work on the files of a locked data directory. */
    interface Task {
        void run() throws IOException;
    }

    /**
     * Runs a task while the directory is locked, so that the member can't start.
     *
     * @throws ExitException if the member is running
     */
    void runLocked(Task task) throws IOException {
        DiskLock lock = switch (owner) {
            case PHAROS -> lockPharos(member());
            case ETCD -> lockEtcd(database());
        };
        try {
            task.run();
        } finally {
            lock.close();
        }
    }

    private static DiskLock lockPharos(Path member) {
        try {
            return FileSystemDisk.at(member).lock();
        } catch (StorageException locked) {
            throw ExitException.error(locked.getMessage() + "; stop the member first");
        }
    }

    /**
     * Takes the lock of etcd, which is a {@code flock}. The JVM has no call for it, so the command {@code flock}
     * holds it until its input ends.
     */
    private static DiskLock lockEtcd(Path database) {
        List<String> command = List.of(
                "flock",
                "--exclusive",
                "--nonblock",
                "--conflict-exit-code",
                Integer.toString(CONFLICT_EXIT_CODE),
                RawProcessArguments.encodeForChild(ByteText.ofUnicode(database.toString())),
                "sh",
                "-c",
                "echo; cat");
        try {
            Process holder = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (holder.getInputStream().read() != '\n') {
                end(holder);
                throw ExitException.error(
                        holder.onExit().join().exitValue() == CONFLICT_EXIT_CODE
                                ? database + " is in use by another process; stop etcd first"
                                : "flock cannot lock " + database + "; check that this user can read the file");
            }
            return () -> end(holder);
        } catch (IOException missing) {
            throw ExitException.error("cannot run flock, which is needed to check whether etcd is using " + database
                    + "; install util-linux");
        }
    }

    private static void end(Process holder) {
        try {
            holder.getOutputStream().close();
            holder.waitFor();
        } catch (IOException gone) {
            holder.destroy();
        } catch (InterruptedException stopping) {
            holder.destroy();
            Thread.currentThread().interrupt();
        }
    }
}
