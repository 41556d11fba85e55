package dev.pharos.server.api.grpc;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.pharos.kvstore.backup.Backup;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.SnapshotResponse;
import io.grpc.stub.ServerCallStreamObserver;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Streams snapshots to clients: the database file in chunks, then its SHA-256 digest. Each stream blocks a thread of
 * its own while it waits for its client, so the number of concurrent streams is limited.
 */
public final class SnapshotStreamer implements AutoCloseable {
    private static final int MAX_STREAMS = 4;
    private static final int CHUNK_BYTES = 32 * 1024;

    /**
     * A client that reads nothing for this long is disconnected: it blocks other clients, and keeps disk space in use.
     */
    private static final long CLIENT_TIMEOUT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<Backup> backups;
    private final LongConsumer onSent;
    private final Semaphore permits = new Semaphore(MAX_STREAMS);
    private final ExecutorService threads = Executors.newCachedThreadPool(new ThreadFactoryBuilder()
            .setNameFormat("snapshot-stream")
            .setDaemon(true)
            .build());

    /**
     * Creates the streamer.
     *
     * @param backups each call freezes the current state
     * @param onSent called with the duration in nanoseconds of each snapshot that was sent completely
     */
    public SnapshotStreamer(Supplier<Backup> backups, LongConsumer onSent) {
        this.backups = backups;
        this.onSent = onSent;
    }

    void start(ServerCallStreamObserver<SnapshotResponse> call) {
        if (!permits.tryAcquire()) {
            call.onError(EtcdError.TOO_MANY_REQUESTS.toException());
            return;
        }
        ChunkOutputStream chunks = new ChunkOutputStream(call);
        threads.execute(() -> {
            long startNanos = System.nanoTime();
            try (Backup backup = backups.get()) {
                chunks.sendAll(backup);
                onSent.accept(System.nanoTime() - startNanos);
            } catch (InterruptedIOException serverStopping) {
                call.onError(EtcdError.STOPPED.toException());
            } catch (IOException | UncheckedIOException clientFailure) {
                // The client has disconnected or doesn't read; if it is still there, it gets this error.
                Thread.interrupted();
                call.onError(EtcdError.CONTEXT_CANCELED.toException());
            } catch (RuntimeException failure) {
                call.onError(GrpcResponder.toStatusException(failure));
            } finally {
                permits.release();
            }
        });
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    /** Sends the written bytes in messages of equal size; the last one may be shorter. */
    private static final class ChunkOutputStream extends OutputStream {
        private final ServerCallStreamObserver<SnapshotResponse> call;
        private final byte[] chunk = new byte[CHUNK_BYTES];
        private int filled;
        private long remainingBytes;

        ChunkOutputStream(ServerCallStreamObserver<SnapshotResponse> call) {
            this.call = call;
            call.setOnReadyHandler(this::wake);
            call.setOnCancelHandler(this::wake);
        }

        void sendAll(Backup backup) throws IOException {
            MessageDigest digest = sha256();
            remainingBytes = backup.sizeBytes();
            OutputStream out = new BufferedOutputStream(new DigestOutputStream(this, digest), CHUNK_BYTES);
            backup.writeTo(out);
            out.flush();
            flushChunk();
            send(digest.digest(), 0);
            call.onCompleted();
        }

        @Override
        public void write(int single) throws IOException {
            write(new byte[] {(byte) single}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int length) throws IOException {
            int consumed = 0;
            while (consumed < length) {
                int count = Math.min(length - consumed, CHUNK_BYTES - filled);
                System.arraycopy(source, offset + consumed, chunk, filled, count);
                filled += count;
                consumed += count;
                if (filled == CHUNK_BYTES) {
                    flushChunk();
                }
            }
        }

        private void flushChunk() throws IOException {
            if (filled > 0) {
                byte[] blob = Arrays.copyOf(chunk, filled);
                remainingBytes -= filled;
                filled = 0;
                send(blob, remainingBytes);
            }
        }

        private void send(byte[] blob, long remainingBytes) throws IOException {
            awaitReady();
            ByteString bytes = UnsafeByteOperations.unsafeWrap(blob);
            call.onNext(SnapshotResponse.newBuilder()
                    .setBlob(bytes)
                    .setRemainingBytes(remainingBytes)
                    .setVersion(EtcdVersions.STORAGE)
                    .build());
        }

        private synchronized void wake() {
            notifyAll();
        }

        /** Blocks until the client has room for more. */
        private synchronized void awaitReady() throws IOException {
            try {
                long deadline = System.nanoTime() + CLIENT_TIMEOUT_NANOS;
                while (!call.isReady() && !call.isCancelled()) {
                    long remainingNanos = deadline - System.nanoTime();
                    if (remainingNanos <= 0) {
                        throw new IOException("timed out waiting for the client to read the snapshot");
                    }
                    TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
                }
            } catch (InterruptedException serverStopping) {
                throw new InterruptedIOException("the server is stopping");
            }
            if (call.isCancelled()) {
                throw new IOException("the client cancelled the call");
            }
        }
    }
}
