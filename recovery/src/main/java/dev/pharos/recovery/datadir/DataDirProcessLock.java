package dev.pharos.recovery.datadir;

import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import dev.pharos.raft.storage.disk.StorageException;
import dev.pharos.runtime.process.ExitException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A lock on a data directory, which keeps a server from starting on it. */
final class DataDirProcessLock {
    private static final int CONFLICT_EXIT_CODE = 75;

    private final Runnable release;

    private DataDirProcessLock(Runnable release) {
        this.release = release;
    }

    static DataDirProcessLock ofPharos(Path member) {
        try {
            DiskLock lock = FileSystemDisk.at(member).lock();
            return new DataDirProcessLock(lock::close);
        } catch (StorageException locked) {
            throw ExitException.error(locked.getMessage() + "; stop the member first");
        }
    }

    /**
     * Takes the lock of etcd, which is a {@code flock}. The JVM has no call for it, so the program {@code flock} holds
     * it until its input ends.
     */
    static DataDirProcessLock ofEtcd(Path database) {
        List<String> command = List.of(
                "flock",
                "--exclusive",
                "--nonblock",
                "--conflict-exit-code",
                Integer.toString(CONFLICT_EXIT_CODE),
                database.toString(),
                "sh",
                "-c",
                "echo; cat");
        try {
            Process holder = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            boolean isHeld = holder.getInputStream().read() == '\n';
            DataDirProcessLock lock = new DataDirProcessLock(() -> end(holder));
            if (!isHeld) {
                lock.close();
                throw ExitException.error(database + " is in use by another process; stop the etcd first");
            }
            return lock;
        } catch (IOException missing) {
            throw ExitException.error("cannot start the program flock, which checks whether an etcd uses " + database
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

    void close() {
        release.run();
    }
}
