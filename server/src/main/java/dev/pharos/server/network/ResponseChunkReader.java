package dev.pharos.server.network;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** Reads a long serialized response in chunks. Used by one thread at a time; the sizes may be read on any thread. */
final class ResponseChunkReader {
    /**
     * Larger than what gRPC buffers before it reports a stream as not ready, so that {@code onReady} shows when a chunk
     * was sent.
     */
    static final int CHUNK_BYTES = 256 * 1024;

    private final InputStream response;
    private final int sizeBytes;
    private volatile int remainingBytes;

    ResponseChunkReader(InputStream response, int sizeBytes) {
        this.response = response;
        this.sizeBytes = sizeBytes;
        this.remainingBytes = sizeBytes;
    }

    int sizeBytes() {
        return sizeBytes;
    }

    int remainingBytes() {
        return remainingBytes;
    }

    boolean isAtEnd() {
        return remainingBytes == 0;
    }

    /** A message for gRPC that announces the length of the whole response and contains only the first chunk. */
    InputStream firstChunk() {
        return new FirstChunk();
    }

    ByteBuf nextChunk(ByteBufAllocator allocator) throws IOException {
        int remaining = remainingBytes;
        int bytes = Math.min(CHUNK_BYTES, remaining);
        ByteBuf chunk = allocator.directBuffer(bytes, bytes);
        boolean complete = false;
        try {
            while (chunk.isWritable()) {
                if (chunk.writeBytes(response, chunk.writableBytes()) < 0) {
                    throw new EOFException(
                            "the response ended " + (remaining - chunk.readableBytes()) + " bytes early");
                }
            }
            complete = true;
        } finally {
            if (!complete) {
                chunk.release();
            }
        }
        remainingBytes = remaining - bytes;
        return chunk;
    }

    void close() {
        try {
            response.close();
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    // gRPC calls drainTo and never read.
    @SuppressWarnings("InputStreamSlowMultibyteRead")
    private final class FirstChunk extends InputStream implements KnownLength, Drainable {
        @Override
        public int available() {
            return sizeBytes;
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            byte[] chunk = response.readNBytes(Math.min(CHUNK_BYTES, sizeBytes));
            target.write(chunk);
            remainingBytes = sizeBytes - chunk.length;
            return sizeBytes;
        }

        @Override
        public int read() {
            throw new UnsupportedOperationException("use drainTo");
        }
    }
}
