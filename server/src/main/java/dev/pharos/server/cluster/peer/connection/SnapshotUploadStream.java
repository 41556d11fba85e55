package dev.pharos.server.cluster.peer.connection;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Uploads one snapshot in a POST request, as fast as the other member accepts it and within a limited rate. Owned
 * by a thread that may block; the event loop of the connection only wakes it up.
 */
public final class SnapshotUploadStream extends OutputStream {
    private static final String PATH = "/raft/snapshot";
    private static final int CHUNK_BYTES = 64 * 1024;

    /** How long the receiver may take to respond after a complete snapshot. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);

    /** Limits the rate of a snapshot, so that it doesn't delay messages. */
    private static final long MAX_BYTES_PER_SECOND = 256L << 20;

    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final PeerConnectionContext context;
    private final Channel channel;
    private final PendingResponse response;
    private final long startNanos = System.nanoTime();
    private long bytes;

    private SnapshotUploadStream(PeerConnectionContext context, Channel channel, PendingResponse response) {
        this.context = context;
        this.channel = channel;
        this.response = response;
    }

    /** Connects and sends the request headers. */
    public static SnapshotUploadStream open(PeerConnectionContext context, PeerUrl url) throws IOException {
        PendingResponse response = new PendingResponse();
        ChannelFuture connecting =
                context.dialer().connect(url, context.dialer().nextLoop(), Duration.ZERO, response.reader());
        try {
            connecting.await();
        } catch (InterruptedException interrupted) {
            connecting.cancel(false);
            detach(connecting.channel().close());
            throw interrupted();
        }
        if (!connecting.isSuccess()) {
            throw new IOException(PeerResponse.reasonOf(connecting.cause()), connecting.cause());
        }
        HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, PATH);
        context.self().addHeaders(request.headers());
        request.headers()
                .set(HttpHeaderNames.HOST, url.authority())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                .set(HttpHeaderNames.CONTENT_TYPE, "application/octet-stream")
                .set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        detach(connecting.channel().writeAndFlush(request));
        return new SnapshotUploadStream(context, connecting.channel(), response);
    }

    public long bytes() {
        return bytes;
    }

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] source, int from, int length) throws IOException {
        int sent = 0;
        while (sent < length) {
            int chunk = Math.min(CHUNK_BYTES, length - sent);
            send(Unpooled.copiedBuffer(source, from + sent, chunk));
            sent += chunk;
        }
    }

    /** Sends a part of the request, and releases its buffer. */
    public void send(ByteBuf chunk) throws IOException {
        try {
            throttle();
            response.awaitWritable(channel, context.options().readTimeout().toNanos());
        } catch (InterruptedException interrupted) {
            chunk.release();
            throw interrupted();
        } catch (IOException failure) {
            chunk.release();
            throw failure;
        }
        bytes += chunk.readableBytes();
        detach(channel.writeAndFlush(new DefaultHttpContent(chunk)));
    }

    /** Sleeps if the upload is ahead of the allowed rate. */
    private void throttle() throws InterruptedException {
        double allowedNanos = bytes * 1e9 / MAX_BYTES_PER_SECOND;
        long aheadNanos = (long) allowedNanos - (System.nanoTime() - startNanos);
        if (aheadNanos > 0) {
            TimeUnit.NANOSECONDS.sleep(Math.min(aheadNanos, MAX_PAUSE_NANOS));
        }
    }

    /** Ends the body and waits for the response that the other member has saved the snapshot. */
    public void finish() throws IOException {
        detach(channel.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT));
        try {
            PeerResponse result = response.await(RESPONSE_TIMEOUT.toNanos());
            if (result.status() != 204) {
                throw new IOException(result.reason());
            }
        } catch (InterruptedException interrupted) {
            throw interrupted();
        }
    }

    /** Closes the connection. The other member discards an incomplete body. */
    @Override
    public void close() {
        detach(channel.close());
    }

    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("this member is shutting down");
    }

    /** Passes events from the event loop to the blocked thread. Thread-safe. */
    private static final class PendingResponse {
        @GuardedBy("this")
        private @Nullable PeerResponse result;

        PeerResponseReader reader() {
            return new PeerResponseReader(this::complete) {
                @Override
                public void channelWritabilityChanged(ChannelHandlerContext ctx) {
                    wake();
                }
            };
        }

        private synchronized void complete(PeerResponse ended) {
            result = ended;
            notifyAll();
        }

        private synchronized void wake() {
            notifyAll();
        }

        synchronized void awaitWritable(Channel channel, long timeoutNanos) throws InterruptedException, IOException {
            long deadline = System.nanoTime() + timeoutNanos;
            while (result == null && !channel.isWritable()) {
                long remainingNanos = deadline - System.nanoTime();
                if (remainingNanos <= 0) {
                    throw new IOException("the peer stopped reading the snapshot");
                }
                TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
            }
            if (result != null) {
                throw new IOException(result.reason());
            }
        }

        synchronized PeerResponse await(long timeoutNanos) throws InterruptedException {
            long deadline = System.nanoTime() + timeoutNanos;
            while (result == null) {
                long remainingNanos = deadline - System.nanoTime();
                if (remainingNanos <= 0) {
                    return PeerResponse.failed("timed out while waiting for the response");
                }
                TimeUnit.NANOSECONDS.timedWait(this, remainingNanos);
            }
            return result;
        }
    }
}
