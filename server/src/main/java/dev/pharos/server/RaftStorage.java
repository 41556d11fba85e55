package dev.pharos.server;

import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.server.config.StorageOptions;
import dev.pharos.server.process.FailpointDisk;
import java.util.concurrent.Executor;

/**
 * The WAL and the snapshots of a member that starts. Closes them after a failed start, unless the Raft node owns them
 * already. One thread.
 */
final class RaftStorage implements AutoCloseable {
    private final MemberStorage storage;
    private boolean ownedByNode;

    /** @param segments prepares the next segment of the WAL */
    RaftStorage(DataDir dataDir, StorageOptions options, Executor segments) {
        this.storage = MemberStorage.on(
                FailpointDisk.log(dataDir.log(), options.durability()),
                FailpointDisk.snapshots(dataDir.snapshots()),
                FailpointDisk.walOptions(options.maxLogFiles()),
                segments);
    }

    MemberStorage storage() {
        return storage;
    }

    void transferToNode() {
        ownedByNode = true;
    }

    @Override
    public void close() {
        if (!ownedByNode) {
            storage.close();
        }
    }
}
