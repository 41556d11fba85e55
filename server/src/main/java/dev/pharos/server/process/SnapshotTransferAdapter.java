package dev.pharos.server.process;

import dev.pharos.kvstore.activestore.ActiveStore;
import dev.pharos.kvstore.activestore.MemberSnapshot;
import dev.pharos.kvstore.datadir.ReceivedSnapshotFile;
import dev.pharos.kvstore.datadir.ReceivedSnapshotFiles;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.server.cluster.peer.PeerNetwork.IncomingSnapshot;
import dev.pharos.server.cluster.peer.PeerNetwork.OutgoingSnapshot;
import dev.pharos.server.cluster.peer.PeerNetwork.SnapshotTransferPorts;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Connects the peer network's snapshot transfer with the store that creates snapshots and the files that receive them.
 */
public final class SnapshotTransferAdapter {
    /** Space for the fields of the message other than its data. */
    private static final int HEADER_OVERHEAD_BYTES = 4096;

    private SnapshotTransferAdapter() {}

    public static SnapshotTransferPorts ports(ActiveStore store, ReceivedSnapshotFiles received, int maxHeaderBytes) {
        return new SnapshotTransferPorts(
                () -> new BackendSnapshot(MemberSnapshot.of(store.backend(), maxHeaderBytes - HEADER_OVERHEAD_BYTES)),
                snapshot -> new SnapshotFileWriter(received.begin(snapshot.at().index())));
    }

    private record BackendSnapshot(MemberSnapshot source) implements OutgoingSnapshot {
        @Override
        public Snapshot snapshot() {
            return source.snapshot();
        }

        @Override
        public long sizeBytes() {
            return source.sizeBytes();
        }

        @Override
        public void writeTo(OutputStream out) {
            source.writeTo(out);
        }

        @Override
        public void close() {
            source.close();
        }
    }

    private record SnapshotFileWriter(ReceivedSnapshotFile file) implements IncomingSnapshot {
        @Override
        public void write(ByteBuffer chunk) {
            file.write(chunk);
        }

        @Override
        public void complete() {
            file.complete();
        }

        @Override
        public void abort() {
            file.abort();
        }
    }
}
