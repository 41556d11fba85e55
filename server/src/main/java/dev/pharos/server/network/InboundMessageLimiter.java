package dev.pharos.server.network;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.server.network.limits.ReceiveAccount;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.GrpcRejection;
import io.grpc.Status;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits the size and memory of gRPC messages that arrive in several frames. A message whose announced length is too
 * large is rejected when its first bytes arrive, as Go's server does. The data of incomplete messages counts against a
 * budget, because gRPC buffers it. For calls with a single request, it counts until the client has closed its side of
 * the stream; for streams of requests, until the service has read it. Owned by the event loop of the connection.
 */
final class InboundMessageLimiter extends Http2FrameListenerDecorator {
    /** The prefix of a gRPC message: the compression flag and the length. */
    private static final int PREFIX_BYTES = 5;

    /** Smaller fragments are copied together, because each would keep alive the whole buffer it was read into. */
    private static final int SMALL_BYTES = 16 * 1024;

    /** Clients send messages in frames of kilobytes; only the last one of a message may be shorter than this. */
    private static final int TINY_FRAME_BYTES = 64;

    /** Some tiny frames occur at the borders of flow-control windows. */
    private static final int MAX_TINY_FRAMES = 1_000;

    /** The memory of a message of which almost nothing has arrived. */
    private static final int MIN_BYTES = 256;

    private final GrpcHttp2ConnectionHandler grpc;
    private final int maxMessageBytes;
    private final ReceiveBudget budget;
    private final Http2Connection.PropertyKey partialKey;

    /** The {@link RequestQueue} of streams whose method accepts a stream of requests. */
    private final Http2Connection.PropertyKey streamingKey;

    /** The paths of methods that accept a stream of requests. */
    private final Set<String> streamingPaths;

    private @Nullable ReceiveAccount account;
    private long heldBytes;
    private long reportedBytes;
    private boolean isReportScheduled;
    private boolean isRejecting;

    private InboundMessageLimiter(GrpcHttp2ConnectionHandler grpc, ListenOptions options, Set<String> streamingPaths) {
        super(grpc.decoder().frameListener());
        this.grpc = grpc;
        this.maxMessageBytes = options.maxInboundMessageBytes();
        this.budget = options.budget();
        this.partialKey = grpc.connection().newKey();
        this.streamingKey = grpc.connection().newKey();
        this.streamingPaths = streamingPaths;
        grpc.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                discard(stream);
            }
        });
    }

    static void installIn(GrpcHttp2ConnectionHandler grpc, ListenOptions options, Set<String> streamingPaths) {
        grpc.decoder().frameListener(new InboundMessageLimiter(grpc, options, streamingPaths));
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx, int streamId, Http2Headers headers, int padding, boolean endOfStream)
            throws Http2Exception {
        markStreaming(streamId, headers);
        super.onHeadersRead(ctx, streamId, headers, padding, endOfStream);
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int streamId,
            Http2Headers headers,
            int streamDependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        markStreaming(streamId, headers);
        super.onHeadersRead(ctx, streamId, headers, streamDependency, weight, exclusive, padding, endOfStream);
    }

    private void markStreaming(int streamId, Http2Headers headers) {
        CharSequence path = headers.path();
        Http2Stream stream = grpc.connection().stream(streamId);
        if (path != null
                && stream != null
                && stream.getProperty(streamingKey) == null
                && streamingPaths.contains(path.toString())) {
            stream.setProperty(streamingKey, new RequestQueue());
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        Http2Stream stream = grpc.connection().stream(streamId);
        PartialMessage message = stream == null ? null : stream.getProperty(partialKey);
        if (stream == null
                || (message == null
                        && (endOfStream || stream.getProperty(streamingKey) != null)
                        && endsWithCompleteMessage(data))) {
            pass(ctx, streamId, data, endOfStream);
            report(ctx);
            return padding;
        }
        if (message == null) {
            message = new PartialMessage(stream.getProperty(streamingKey) != null);
            stream.setProperty(partialKey, message);
        }
        message.advance(data, endOfStream, maxMessageBytes);
        if (message.tinyFrames > MAX_TINY_FRAMES) {
            throw FloodGuard.flood(ctx, "a message in more than " + MAX_TINY_FRAMES + " tiny frames");
        }
        if (message.length > maxMessageBytes) {
            reject(ctx, stream, GrpcRejection.messageTooLarge(message.length, maxMessageBytes));
            return data.readableBytes() + padding;
        }
        forward(ctx, streamId, message, data, endOfStream);
        count(ctx, stream, message);
        return padding;
    }

    /** Whether the data ends with a complete message. Most requests arrive in a single frame. */
    private static boolean endsWithCompleteMessage(ByteBuf data) {
        long position = data.readerIndex();
        int end = data.writerIndex();
        while (end - position >= PREFIX_BYTES) {
            position += PREFIX_BYTES + data.getUnsignedInt((int) position + 1);
        }
        return position == end;
    }

    /**
     * The incomplete messages of one stream, of which only one can have started. For calls with a single request, the
     * message counts as complete when the stream ends.
     */
    private static final class PartialMessage {
        private final boolean isStreaming;
        private boolean isEnded;
        private long receivedBytes;
        private int prefixBytes;
        private long prefix;
        private long length;
        private long remaining;
        private ByteBuf buffered = Unpooled.EMPTY_BUFFER;
        private long countedBytes;
        private int tinyFrames;

        PartialMessage(boolean isStreaming) {
            this.isStreaming = isStreaming;
        }

        /** Parses more data, up to its end or to a length beyond the limit. */
        void advance(ByteBuf data, boolean endOfStream, int maxLength) {
            isEnded = endOfStream;
            receivedBytes += data.readableBytes();
            int position = data.readerIndex();
            int end = data.writerIndex();
            boolean isContinued = remaining > end - position;
            tinyFrames = isContinued ? tinyFrames + (end - position < TINY_FRAME_BYTES ? 1 : 0) : 0;
            while (position < end && length <= maxLength) {
                if (remaining > 0) {
                    int step = (int) Math.min(remaining, end - position);
                    remaining -= step;
                    position += step;
                } else {
                    readPrefix(data.getUnsignedByte(position++));
                }
            }
        }

        private void readPrefix(int next) {
            prefix = prefixBytes == 0 ? 0 : prefix << Byte.SIZE | next;
            prefixBytes++;
            if (prefixBytes == PREFIX_BYTES) {
                prefixBytes = 0;
                length = prefix;
                remaining = length;
            }
        }

        boolean isComplete() {
            return remaining == 0 && prefixBytes == 0;
        }

        /** Whether no memory needs to be counted any more. */
        boolean isFinished() {
            return isComplete() && (isStreaming || isEnded);
        }

        long heldBytes() {
            if (isFinished()) {
                return 0;
            }
            return MIN_BYTES + (isStreaming ? (remaining == 0 ? 0 : length - remaining) : receivedBytes);
        }
    }

    private void forward(
            ChannelHandlerContext ctx, int streamId, PartialMessage message, ByteBuf data, boolean endOfStream)
            throws Http2Exception {
        if (!data.isReadable() && !endOfStream) {
            return;
        }
        if (data.readableBytes() < SMALL_BYTES && !message.isComplete() && !endOfStream) {
            if (message.buffered.capacity() == 0) {
                message.buffered = ctx.alloc().buffer(data.readableBytes());
            }
            message.buffered.writeBytes(data);
            if (message.buffered.readableBytes() < SMALL_BYTES) {
                return;
            }
        }
        ByteBuf buffered = message.buffered;
        message.buffered = Unpooled.EMPTY_BUFFER;
        try {
            if (buffered.isReadable()) {
                pass(ctx, streamId, buffered, false);
            }
        } finally {
            buffered.release();
        }
        if (data.isReadable() || endOfStream) {
            pass(ctx, streamId, data, endOfStream);
        }
    }

    /** What gRPC holds of a stream of requests, because the service isn't ready for them. */
    private static final class RequestQueue {
        long bytes;
    }

    /** Gives data to gRPC. A stream of requests gets a copy, which is counted until gRPC releases it. */
    private void pass(ChannelHandlerContext ctx, int streamId, ByteBuf data, boolean endOfStream)
            throws Http2Exception {
        Http2Stream stream = grpc.connection().stream(streamId);
        RequestQueue queue = stream == null ? null : stream.getProperty(streamingKey);
        if (queue == null) {
            super.onDataRead(ctx, streamId, data, 0, endOfStream);
            return;
        }
        int length = data.readableBytes();
        queue.bytes += MIN_BYTES + length;
        heldBytes += MIN_BYTES + length;
        ByteBuf copy = new UnpooledHeapByteBuf(ctx.alloc(), length, length) {
            @Override
            protected void deallocate() {
                queue.bytes -= MIN_BYTES + length;
                heldBytes -= MIN_BYTES + length;
                reportLater(ctx);
            }
        };
        try {
            super.onDataRead(ctx, streamId, copy.writeBytes(data), 0, endOfStream);
        } finally {
            copy.release();
        }
    }

    /** A report may reject calls, which must not happen while gRPC reads one of them. */
    private void reportLater(ChannelHandlerContext ctx) {
        if (reportedBytes > 0 && !isReportScheduled && !ctx.executor().isShuttingDown()) {
            isReportScheduled = true;
            ctx.executor().execute(() -> {
                isReportScheduled = false;
                report(ctx);
            });
        }
    }

    private void report(ChannelHandlerContext ctx) {
        if (isRejecting || (heldBytes == 0 && reportedBytes == 0)) {
            return;
        }
        if (account == null) {
            account = budget.open(ctx.channel(), () -> rejectIncomplete(ctx));
        }
        reportedBytes = heldBytes;
        account.setHeldBytes(heldBytes);
    }

    private void count(ChannelHandlerContext ctx, Http2Stream stream, PartialMessage message) {
        if (stream.getProperty(partialKey) != message) {
            // The service has ended the call in the meantime.
            return;
        }
        long bytes = message.heldBytes();
        heldBytes += bytes - message.countedBytes;
        message.countedBytes = bytes;
        if (message.isFinished()) {
            stream.removeProperty(partialKey);
        }
        report(ctx);
    }

    private void discard(Http2Stream stream) {
        PartialMessage message = stream.removeProperty(partialKey);
        if (message != null) {
            message.buffered.release();
            heldBytes -= message.countedBytes;
            if (account != null && !isRejecting) {
                account.setHeldBytes(heldBytes);
            }
        }
    }

    /** Spares the smallest streams, which may be those of other users of a proxy. */
    private void rejectIncomplete(ChannelHandlerContext ctx) {
        isRejecting = true;
        try {
            List<Http2Stream> streams = new ArrayList<>();
            grpc.connection().forEachActiveStream(streams::add);
            streams.sort(Comparator.comparingLong(this::bytesOf));
            long sparedBytes = heldBytes / 8;
            for (Http2Stream stream : streams) {
                long bytes = bytesOf(stream);
                sparedBytes -= bytes;
                if (sparedBytes < 0 && bytes > 0) {
                    reject(ctx, stream, EtcdError.TOO_MANY_REQUESTS.toStatus());
                }
            }
            ctx.flush();
        } catch (Http2Exception broken) {
            ctx.fireExceptionCaught(broken);
        } finally {
            isRejecting = false;
        }
        Objects.requireNonNull(account).setHeldBytes(0);
        reportLater(ctx);
    }

    private long bytesOf(Http2Stream stream) {
        return (stream.getProperty(partialKey) instanceof PartialMessage message ? message.countedBytes : 0)
                + (stream.getProperty(streamingKey) instanceof RequestQueue queue ? queue.bytes : 0);
    }

    /** Rejects a call. The service sees a cancelled call, and the rest of the request is ignored. */
    private void reject(ChannelHandlerContext ctx, Http2Stream stream, Status status) throws Http2Exception {
        stream.removeProperty(streamingKey);
        discard(stream);
        super.onRstStreamRead(ctx, stream.id(), Http2Error.CANCEL.code());
        // gRPC may have ended the call already. A second end would close the connection, with all other calls.
        if (stream.state().localSideOpen()) {
            String message = String.valueOf(status.getDescription());
            Http2Headers end = stream.isHeadersSent()
                    ? GrpcRequestFilter.trailers(status.getCode(), message)
                    : GrpcRequestFilter.responseHeaders(200, status.getCode(), message);
            detach(grpc.encoder().writeHeaders(ctx, stream.id(), end, 0, true, ctx.newPromise()));
        }
        detach(grpc.resetStream(ctx, stream.id(), Http2Error.NO_ERROR.code(), ctx.newPromise()));
    }
}
