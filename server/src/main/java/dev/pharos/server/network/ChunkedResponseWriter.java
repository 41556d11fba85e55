package dev.pharos.server.network;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.repeat;

import com.google.common.io.ByteStreams;
import com.google.common.io.Closeables;
import dev.pharos.runtime.process.LogThrottle;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.ExponentialBackoff;
import dev.pharos.wire.internal.FairBudget.Account;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Error;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends a long response in chunks, of which only a few are in native memory at a time:
 *
 * <pre>
 *   waits for memory ---> sends the first chunk through gRPC ---> sends the others one by one ---> closes the call
 *          |                            |                                   |
 *          +-- fails after a timeout     +-----------------------------------+-- cancelled if the client reads nothing
 * </pre>
 *
 * <p>gRPC writes and counts the length of the whole message with the first chunk. The other chunks follow on the same
 * HTTP/2 stream without gRPC. Owned by the event loop of the connection; a worker reads the chunks.
 */
final class ChunkedResponseWriter {
    /** Larger than what gRPC buffers in a ready stream, so that {@code onReady} shows when a chunk was sent. */
    static final int CHUNK_BYTES = 256 * 1024;

    private static final System.Logger LOG = System.getLogger(ChunkedResponseWriter.class.getName());
    private static final LogThrottle THROTTLE = new LogThrottle();

    /** The most that a response reserves: two chunks, and the buffer from which they are cut, with a large value. */
    private static final long MAX_RESERVED_BYTES = 2 << 20;

    private static final int MAX_PENDING_CHUNKS = 2;
    private static final long CHECK_INTERVAL_MILLIS = 1_000;

    private final ServerCall<?, InputStream> call;
    private final boolean mayHaveEffect;
    private final Http2Call http2;
    private final InputStream response;
    private final int sizeBytes;
    private final Account memory;
    private final ResponseLimits limits;
    private final ExponentialBackoff backoff = new ExponentialBackoff(Duration.ofMillis(2), Duration.ofSeconds(1));
    private int unsentBytes;
    private long progressNanos;
    private @Nullable Future<?> progressCheck;
    private @Nullable Runnable closeCall;
    private int pendingChunks;
    private boolean isAdmitted;
    private boolean isFirstSent;
    private boolean isReading;
    private boolean isEnded;

    ChunkedResponseWriter(
            ServerCall<?, InputStream> call,
            boolean mayHaveEffect,
            Http2Call http2,
            InputStream response,
            ResponseLimits limits) {
        this.call = call;
        this.mayHaveEffect = mayHaveEffect;
        this.http2 = http2;
        this.response = response;
        this.sizeBytes = LimitedCall.length(response);
        this.unsentBytes = Math.max(0, sizeBytes - CHUNK_BYTES);
        this.memory = http2.open(limits.responseMemory());
        this.limits = limits;
    }

    /** Reads a chunk and passes it to the event loop. */
    private interface ChunkRead {
        void run() throws IOException;
    }

    private void onLoop(Runnable step) {
        http2.loop().execute(step);
    }

    /** Starts to send. Called on any thread, after the headers. */
    void start() {
        onLoop(() -> {
            if (isEnded || call.isCancelled()) {
                isEnded = true;
                release();
                return;
            }
            progressNanos = System.nanoTime();
            progressCheck = repeat(
                    http2.loop(),
                    this::checkProgress,
                    CHECK_INTERVAL_MILLIS,
                    CHECK_INTERVAL_MILLIS,
                    TimeUnit.MILLISECONDS);
            awaitMemory();
        });
    }

    private void awaitMemory() {
        if (isEnded) {
            return;
        }
        if (!memory.tryCharge(Math.min(MAX_RESERVED_BYTES, 2L * sizeBytes))) {
            retry(this::awaitMemory);
            return;
        }
        isAdmitted = true;
        recordProgress();
        read(() -> {
            call.sendMessage(new FirstChunk());
            onLoop(this::onFirstPassedOn);
        });
    }

    private void retry(Runnable step) {
        detach(http2.loop().schedule(step, backoff.nextDelay().toNanos(), TimeUnit.NANOSECONDS));
    }

    /** Reads a chunk on a worker. {@link #isReading} stays true until the event loop has received the result. */
    private void read(ChunkRead chunkRead) {
        isReading = true;
        try {
            limits.worker().of(memory.tenant()).execute(() -> {
                try {
                    chunkRead.run();
                } catch (Throwable failure) {
                    // Catches errors, too: if there is no native memory for a chunk, the reserved memory must still be
                    // released.
                    onLoop(() -> onFailure(failure));
                }
            });
        } catch (RejectedExecutionException busy) {
            retry(() -> read(chunkRead));
        }
    }

    private void onFirstPassedOn() {
        isReading = false;
        if (isEnded) {
            release();
        } else if (call.isReady()) {
            onFirstSent();
        }
    }

    /** gRPC is ready for more data, so the first chunk was sent. gRPC also reports this at the start of a call. */
    void onReady() {
        if (isAdmitted && !isReading) {
            onFirstSent();
        }
    }

    private void onFirstSent() {
        isFirstSent = true;
        recordProgress();
        sendNext();
    }

    private void sendNext() {
        if (!isFirstSent || isReading || isEnded) {
            return;
        }
        if (unsentBytes == 0) {
            if (closeCall != null) {
                closeCall.run();
                closeCall = null;
            }
        } else if (pendingChunks < MAX_PENDING_CHUNKS) {
            int bytes = Math.min(CHUNK_BYTES, unsentBytes);
            unsentBytes -= bytes;
            read(() -> {
                ByteBuf chunk = readChunk(bytes);
                onLoop(() -> write(chunk));
            });
        }
    }

    private ByteBuf readChunk(int bytes) throws IOException {
        ByteBuf chunk = http2.ctx().alloc().directBuffer(bytes, bytes);
        try {
            while (chunk.isWritable()) {
                if (chunk.writeBytes(response, chunk.writableBytes()) < 0) {
                    throw new EOFException("the response is shorter than its length of " + sizeBytes + " bytes");
                }
            }
            return chunk.retain();
        } finally {
            chunk.release();
        }
    }

    private void write(ByteBuf chunk) {
        isReading = false;
        if (isEnded) {
            chunk.release();
            release();
            return;
        }
        pendingChunks++;
        http2.write(chunk).addListener(written -> {
            pendingChunks--;
            if (written.isSuccess()) {
                recordProgress();
                sendNext();
            }
        });
        sendNext();
    }

    private void onFailure(Throwable cause) {
        isReading = false;
        if (isEnded) {
            release();
        } else {
            LOG.log(System.Logger.Level.ERROR, "cannot read the complete response; cancelling the call", cause);
            http2.fail(Http2Error.INTERNAL_ERROR, "the response could not be read completely");
        }
    }

    private void recordProgress() {
        progressNanos = System.nanoTime();
        backoff.reset();
    }

    private void checkProgress() {
        if (isEnded || System.nanoTime() - progressNanos < limits.timeout().toNanos()) {
            return;
        }
        long seconds = limits.timeout().toSeconds();
        if (isAdmitted) {
            long times = THROTTLE.eventsToLog();
            if (times > 0) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "cancelled {1} call(s) because the client read no response data for {0} s;"
                                + " the last call, from {4}, had {2} of {3} bytes unsent",
                        seconds,
                        times,
                        unsentBytes,
                        sizeBytes,
                        http2.ctx().channel().remoteAddress());
            }
            http2.fail(Http2Error.ENHANCE_YOUR_CALM, "the client read no response data for " + seconds + " s");
        } else {
            onEnd();
            // Clients conclude from "too many requests" that a write was not applied.
            call.close((mayHaveEffect ? EtcdError.TIMEOUT : EtcdError.TOO_MANY_REQUESTS).toStatus(), new Metadata());
        }
    }

    /** Closes the call when the whole response is sent. Called on any thread, after {@link #start}. */
    void close(Status status, Metadata trailers) {
        onLoop(() -> {
            closeCall = () -> call.close(status, trailers);
            sendNext();
        });
    }

    /** The call has ended, for whatever reason. */
    void onEnd() {
        if (isEnded) {
            return;
        }
        isEnded = true;
        if (progressCheck != null) {
            progressCheck.cancel(false);
        }
        if (!isReading) {
            release();
        }
    }

    private void release() {
        memory.close();
        Closeables.closeQuietly(response);
    }

    /** A message for gRPC that announces the length of the whole response and contains only the first chunk. */
    // gRPC calls drainTo and never read.
    @SuppressWarnings("InputStreamSlowMultibyteRead")
    private final class FirstChunk extends InputStream implements KnownLength, Drainable {
        @Override
        public int available() {
            return sizeBytes;
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            byte[] chunk = new byte[Math.min(CHUNK_BYTES, sizeBytes)];
            ByteStreams.readFully(response, chunk);
            target.write(chunk);
            return sizeBytes;
        }

        @Override
        public int read() {
            throw new UnsupportedOperationException("use drainTo");
        }
    }
}
