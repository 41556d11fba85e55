package dev.pharos.kvstore.activestore;

import dev.pharos.kvstore.apply.AppliedStateReader;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.BackendSnapshot;
import dev.pharos.kvstore.backup.Backup;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.V2MembershipJson;
import dev.pharos.kvstore.v2store.V2SnapshotWriter;
import dev.pharos.kvstore.v2store.V2Store;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.statemachine.StateMachine.AppliedState;
import java.io.OutputStream;

/**
 * A snapshot of the state for another member: the Raft snapshot message, and the etcd database file that follows it.
 * Both are read from the same rows, so they have the same applied index. Until it is closed, the backend keeps deleted
 * data. Not thread-safe.
 */
public final class MemberSnapshot implements AutoCloseable {
    private final Snapshot snapshot;
    private final Backup database;

    private MemberSnapshot(Snapshot snapshot, Backup database) {
        this.snapshot = snapshot;
        this.database = database;
    }

    /**
     * Creates a snapshot of the published state; reads all rows once. While etcd members may need the v2 tree, the tree
     * is sent in the message, where they expect it. Otherwise it is sent in the database file, which has no size limit.
     *
     * @param maxDataBytes the limit for a v2 tree in the message
     */
    public static MemberSnapshot of(Backend backend, int maxDataBytes) {
        BackendSnapshot rows = backend.snapshot();
        Snapshot snapshot;
        boolean isInMessage;
        try {
            AppliedStateReader stored = new AppliedStateReader(rows);
            ClusterState cluster = stored.cluster();
            isInMessage = V2Store.isSharedWithEtcd(cluster.version());
            Payload data = isInMessage
                    ? Payload.wrap(V2SnapshotWriter.json(rows, cluster, maxDataBytes))
                    : Payload.utf8(V2MembershipJson.json(cluster));
            AppliedState applied = stored.applied();
            snapshot = new Snapshot(applied.applied(), applied.membership(), data);
        } catch (RuntimeException failed) {
            rows.close();
            throw failed;
        }
        return new MemberSnapshot(
                snapshot, Backup.of(rows, isInMessage ? Backup.Content.WITHOUT_V2_TREE : Backup.Content.WITH_V2_TREE));
    }

    /**
     * Returns the Raft snapshot with the applied index. Its data contain the members in the format that etcd expects.
     */
    public Snapshot snapshot() {
        return snapshot;
    }

    /** Returns the exact size of the database file. */
    public long sizeBytes() {
        return database.sizeBytes();
    }

    /** Writes the database file; can be called repeatedly. Flushes the stream but doesn't close it. */
    public void writeTo(OutputStream out) {
        database.writeTo(out);
    }

    @Override
    public void close() {
        database.close();
    }
}
