package dev.pharos.runtime.budget;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Counts each data frame of a gRPC connection until all messages in it have been passed to their service. The release
 * of a frame's buffer does not show that moment, because gRPC copies small frames into larger arrays while they wait.
 * It also resets the streams of calls that have ended.
 *
 * <p>The server must have {@link #TRACERS}. Owned by the event loop of the connection, which must also run its calls.
 */
public abstract class RequestFrameMeter extends Http2FrameListenerDecorator {

    /** gRPC creates the tracer of a stream on the thread that passes it the headers. */
    private static final FastThreadLocal<@Nullable Requests> STARTING = new FastThreadLocal<>();

    public static final ServerStreamTracer.Factory TRACERS = new ServerStreamTracer.Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return Objects.requireNonNull(STARTING.get(), "gRPC has started a stream outside of onHeadersRead");
        }
    };

    /** The prefix of a gRPC message: the compression flag and the length. */
    private static final int PREFIX_BYTES = 5;

    /** The objects that hold a frame. */
    private static final int FRAME_OVERHEAD_BYTES = 256;

    private final Http2Connection connection;
    private final Http2Connection.PropertyKey key;

    protected RequestFrameMeter(Http2ConnectionHandler grpc) {
        super(grpc.decoder().frameListener());
        this.connection = grpc.connection();
        this.key = connection.newKey();
        connection.addListener(new Http2ConnectionAdapter() {
            /** gRPC would keep an ended call, with its parsed request, until the client closes it (RFC 9113, 8.1). */
            @Override
            public void onStreamHalfClosed(Http2Stream stream) {
                if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL
                        && stream.getProperty(key) instanceof Requests requests
                        && !mayStayHalfOpen(stream)) {
                    ChannelHandlerContext ctx = requests.ctx;
                    ctx.executor().execute(() -> {
                        if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
                            detach(grpc.resetStream(ctx, stream.id(), Http2Error.NO_ERROR.code(), ctx.newPromise()));
                            ctx.flush();
                        }
                    });
                }
            }

            @Override
            public void onStreamClosed(Http2Stream stream) {
                discard(stream);
            }
        });
    }

    /**
     * Charges for a frame. To reject it, throws a stream error, or ends the stream and returns false.
     *
     * @param messageLength the largest length of a message that the frame announces
     */
    protected abstract boolean admit(ChannelHandlerContext ctx, Http2Stream stream, long bytes, long messageLength)
            throws Http2Exception;

    protected abstract void release(ChannelHandlerContext ctx, long bytes);

    /** Returns whether the client may take its time to close the stream of a call that has ended. */
    protected boolean mayStayHalfOpen(Http2Stream stream) {
        return false;
    }

    protected final long bytesOf(Http2Stream stream) {
        return stream.getProperty(key) instanceof Requests requests ? requests.heldBytes() : 0;
    }

    protected final void discard(Http2Stream stream) {
        if (stream.removeProperty(key) instanceof Requests requests) {
            requests.releaseThrough(requests.begunMessages);
        }
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int streamId,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        Http2Stream stream = connection.stream(streamId);
        if (stream.getProperty(key) != null) {
            // gRPC would start a second call on the stream, and never end the first.
            throw Http2Exception.streamError(streamId, Http2Error.PROTOCOL_ERROR, "a gRPC request has no trailers");
        }
        Requests requests = new Requests(ctx);
        stream.setProperty(key, requests);
        STARTING.set(requests);
        try {
            super.onHeadersRead(ctx, streamId, headers, dependency, weight, exclusive, padding, endOfStream);
        } finally {
            STARTING.set(null);
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        Http2Stream stream = connection.stream(streamId);
        Requests requests = stream.getProperty(key);
        int droppedBytes = data.readableBytes() + padding;
        if (requests == null || (!data.isReadable() && !endOfStream)) {
            return droppedBytes;
        }
        // The frame itself would keep the whole buffer alive into which it was read.
        byte[] copy = ByteBufUtil.getBytes(data);
        if (copy.length > 0 && !requests.tryHold(stream, copy)) {
            return droppedBytes;
        }
        super.onDataRead(ctx, streamId, Unpooled.wrappedBuffer(copy), 0, endOfStream);
        if (endOfStream) {
            requests.onEnd();
        }
        return padding;
    }

    /**
     * The inbound data of one stream. A frame may share its array with any frame that arrived before gRPC had read it.
     * Its charge therefore passes through three generations, which advance whenever gRPC has read all messages that had
     * begun at the previous advance. A stream without unread messages has no charge, and one with a lasting backlog
     * pays up to three times that backlog.
     */
    private final class Requests extends ServerStreamTracer {
        private final ChannelHandlerContext ctx;

        private long newBytes;
        private long waitingBytes;
        private long sharedBytes;
        private long advanceAtMessage;
        private long begunMessages;
        private long readMessages;
        private int prefixBytes;
        private int prefix;
        private long remaining;

        /** gRPC holds a single request back until the client has closed its side of the stream. */
        private boolean isHeldBack = true;

        Requests(ChannelHandlerContext ctx) {
            this.ctx = ctx;
        }

        boolean tryHold(Http2Stream stream, byte[] data) throws Http2Exception {
            int bytes = FRAME_OVERHEAD_BYTES + data.length;
            if (!admit(ctx, stream, bytes, readLengths(data))) {
                return false;
            }
            newBytes += bytes;
            return true;
        }

        long heldBytes() {
            return newBytes + waitingBytes + sharedBytes;
        }

        /** Follows the boundaries of the messages, and returns the largest length that the data announces. */
        private long readLengths(byte[] data) {
            long largest = 0;
            for (int position = 0; position < data.length; ) {
                if (remaining > 0) {
                    int step = (int) Math.min(remaining, data.length - position);
                    remaining -= step;
                    position += step;
                } else {
                    begunMessages += prefixBytes == 0 ? 1 : 0;
                    prefix = prefix << Byte.SIZE | Byte.toUnsignedInt(data[position++]);
                    prefixBytes = (prefixBytes + 1) % PREFIX_BYTES;
                    remaining = prefixBytes == 0 ? Integer.toUnsignedLong(prefix) : 0;
                    largest = Math.max(largest, remaining);
                }
            }
            return largest;
        }

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            isHeldBack &= call.getMethodDescriptor().getType().clientSendsOneMessage();
        }

        @Override
        public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
            readMessages++;
            if (!isHeldBack) {
                releaseThrough(readMessages);
            }
        }

        void onEnd() {
            isHeldBack = false;
            releaseThrough(readMessages);
        }

        void releaseThrough(long message) {
            long before = heldBytes();
            while (advanceAtMessage <= message && heldBytes() > 0) {
                sharedBytes = waitingBytes;
                waitingBytes = newBytes;
                newBytes = 0;
                advanceAtMessage = begunMessages;
            }
            release(ctx, before - heldBytes());
        }
    }
}
