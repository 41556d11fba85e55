package dev.pharos.recovery.datadir;

import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import dev.pharos.raft.storage.disk.StorageException;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.internal.platform.Processes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The data directory of a stopped member. */
record MemberDataDir(Path root, Owner owner) {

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

    /** Takes the lock of etcd, which is a {@code flock}. */
    private static DiskLock lockEtcd(Path database) {
        try {
            Closeable lock = Processes.tryFlock(
                            RawProcessArguments.encodeForChild(ByteText.ofUnicode(database.toString())))
                    .orElseThrow(
                            () -> ExitException.error(database + " is in use by another process; stop etcd first"));
            return () -> {
                try {
                    lock.close();
                } catch (IOException holderEnded) {
                    // The lock has ended with its holder.
                }
            };
        } catch (IOException unavailable) {
            throw ExitException.error("cannot check whether etcd is using " + database + ": " + unavailable.getMessage()
                    + "; this needs the program flock from util-linux, and permission to read the file");
        }
    }
}
