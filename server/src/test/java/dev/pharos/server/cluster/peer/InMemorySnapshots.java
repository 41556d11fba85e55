package dev.pharos.server.cluster.peer;

import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.server.cluster.peer.PeerNetwork.IncomingSnapshot;
import dev.pharos.server.cluster.peer.PeerNetwork.OutgoingSnapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** Source and sink of snapshots. The body is a pattern of a given length, which the sink verifies. */
final class InMemorySnapshots {
    static final Snapshot NEWEST =
            new Snapshot(new EntryId(3, 40), Membership.ofVoters(1, 2), Payload.utf8("{\"Root\":{}}"));

    private static final int PIECE_BYTES = 50_000;

    /** Settings of the source and the sink. */
    volatile int bodyBytes = 10_000_000;

    volatile int announcedBytes = -1;
    volatile int sourceFailsAt = Integer.MAX_VALUE;
    volatile int sinkFailsAt = Integer.MAX_VALUE;
    volatile long sinkNanosPerPiece;

    /** The events of received snapshots. */
    final List<String> fates = new CopyOnWriteArrayList<>();

    final AtomicLong written = new AtomicLong();
    final AtomicLong taken = new AtomicLong();
    final AtomicLong closed = new AtomicLong();

    static byte at(long position) {
        return (byte) (position * 31 + (position >>> 12));
    }

    OutgoingSnapshot open() {
        return new Outgoing();
    }

    IncomingSnapshot begin(Snapshot snapshot) {
        fates.add("begun at " + snapshot.at());
        return new Incoming();
    }

    /** A body that may fail half-way. */
    private final class Outgoing implements OutgoingSnapshot {
        @Override
        public Snapshot snapshot() {
            return NEWEST;
        }

        @Override
        public long sizeBytes() {
            return announcedBytes < 0 ? bodyBytes : announcedBytes;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            for (int from = 0; from < bodyBytes; from += PIECE_BYTES) {
                if (from >= sourceFailsAt) {
                    throw new IOException("the source broke");
                }
                byte[] chunk = new byte[Math.min(PIECE_BYTES, bodyBytes - from)];
                for (int i = 0; i < chunk.length; i++) {
                    chunk[i] = at(from + i);
                }
                out.write(chunk);
                written.addAndGet(chunk.length);
            }
        }

        @Override
        public void close() {
            closed.incrementAndGet();
        }
    }

    /** Verifies the body while it is received. */
    private final class Incoming implements IncomingSnapshot {
        private long position;

        @Override
        public void write(ByteBuffer chunk) throws IOException {
            LockSupport.parkNanos(sinkNanosPerPiece);
            if (position >= sinkFailsAt) {
                throw new IOException("the disk is full");
            }
            while (chunk.hasRemaining()) {
                if (chunk.get() != at(position++)) {
                    throw new IOException("byte " + position + " differs");
                }
                taken.incrementAndGet();
            }
        }

        @Override
        public void complete() {
            fates.add("complete with " + position);
        }

        @Override
        public void abort() {
            fates.add("aborted");
        }
    }
}
