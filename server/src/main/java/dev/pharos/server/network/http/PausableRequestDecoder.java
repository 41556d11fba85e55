package dev.pharos.server.network.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request decoder that can be paused. Pipelined requests stay in their encoded form until they are needed, because
 * decoded ones would use many times the memory. Owned by the event loop of the channel.
 */
final class PausableRequestDecoder extends HttpRequestDecoder {
    /** Worst-case memory for each byte of a decoded head. A line of five bytes becomes 144 bytes of objects. */
    private static final int HEAD_WEIGHT = 32;

    /** The limit of Go's server for chunk extensions and the like, beyond what the content justifies. */
    private static final int MAX_CHUNK_OVERHEAD = 16 * 1024;

    private final Runnable afterRead;
    private @Nullable ChannelHandlerContext context;
    private boolean isEnabled = true;
    private boolean isReading;
    private boolean discarding;
    private long discardedBytes;

    /** Bytes of the decoded lines of an incomplete head or trailer. */
    private int unfinishedBytes;

    /** Bytes between the pieces of a chunked body that aren't content. */
    private long chunkOverhead;

    /** An upper bound of the longest line so far. The line buffer of the superclass grows, but never shrinks. */
    private int longestLine;

    private boolean isInBody;

    /** @param afterRead runs after each buffer that was read from the socket */
    PausableRequestDecoder(HttpDecoderConfig limits, Runnable afterRead) {
        super(limits);
        this.afterRead = afterRead;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object input) throws Exception {
        isReading = true;
        try {
            super.channelRead(ctx, input);
        } finally {
            isReading = false;
        }
        afterRead.run();
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf buffer, List<Object> out) throws Exception {
        if (discarding) {
            discardedBytes += buffer.readableBytes();
            buffer.skipBytes(buffer.readableBytes());
            return;
        }
        if (!isEnabled) {
            return;
        }
        int before = buffer.readableBytes();
        super.decode(ctx, buffer, out);
        int consumed = before - buffer.readableBytes();
        unfinishedBytes = out.isEmpty() ? unfinishedBytes + consumed : 0;
        longestLine = Math.max(longestLine, consumed - contentBytes(out));
        limitChunkOverhead(consumed, out);
    }

    private static int contentBytes(List<Object> parts) {
        int bytes = 0;
        for (Object part : parts) {
            if (part instanceof HttpContent content) {
                bytes += content.content().readableBytes();
            }
        }
        return bytes;
    }

    /** Rejects bodies that consist mainly of chunk extensions: each byte of content would cost thousands of others. */
    private void limitChunkOverhead(int consumed, List<Object> out) {
        if (isInBody) {
            chunkOverhead += consumed;
        }
        for (Object part : out) {
            if (part instanceof HttpRequest) {
                isInBody = true;
                chunkOverhead = 0;
            } else if (part instanceof LastHttpContent) {
                isInBody = false;
            } else if (part instanceof HttpContent content) {
                chunkOverhead =
                        Math.max(0, chunkOverhead - 3L * content.content().readableBytes() - 16);
            }
        }
        if (isInBody && chunkOverhead > MAX_CHUNK_OVERHEAD) {
            isInBody = false;
            HttpContent malformed = new DefaultLastHttpContent(Unpooled.EMPTY_BUFFER);
            malformed.setDecoderResult(
                    DecoderResult.failure(new CorruptedFrameException("chunked encoding contains too much non-data")));
            out.add(malformed);
        }
    }

    /** Pauses or resumes decoding. If data is already available, it is decoded before this method returns. */
    void setEnabled(boolean enabled) {
        boolean resumes = enabled && !isEnabled;
        isEnabled = enabled;
        ChannelHandlerContext ctx = context;
        if (resumes && !isReading && ctx != null && undecodedBytes() > 0) {
            try {
                channelRead(ctx, Unpooled.EMPTY_BUFFER);
            } catch (Exception broken) {
                ctx.fireExceptionCaught(broken);
            }
        }
    }

    /** Discards all buffered and future data. */
    void discardRest() {
        if (discarding) {
            return;
        }
        discarding = true;
        unfinishedBytes = 0;
        isEnabled = false;
        setEnabled(true);
        releaseHeadAndLineBuffer();
    }

    /** Bytes discarded since {@link #discardRest}. */
    long discardedBytes() {
        return discardedBytes;
    }

    /** A reset takes effect only at the next call of decode, and the client may never send anything again. */
    private void releaseHeadAndLineBuffer() {
        ChannelHandlerContext ctx = context;
        if (ctx != null) {
            reset();
            try {
                super.decode(ctx, Unpooled.EMPTY_BUFFER, new ArrayList<>());
                super.handlerRemoved0(ctx);
            } catch (Exception broken) {
                ctx.fireExceptionCaught(broken);
            }
        }
    }

    /** The superclass releases its line buffer here, which must happen only once. */
    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) throws Exception {
        context = null;
        if (!discarding) {
            super.handlerRemoved0(ctx);
        }
    }

    /** Whether data is being decoded right now, so that more requests may follow. */
    boolean isReading() {
        return isReading;
    }

    /** Bytes that were received but not decoded. */
    int undecodedBytes() {
        return actualReadableBytes();
    }

    /** Whether a head is incomplete. */
    boolean isInsideHead() {
        return isEnabled && !discarding && (unfinishedBytes > 0 || undecodedBytes() > 0);
    }

    /** The memory used by the line buffer and by data that isn't decoded completely. */
    long heldBytes() {
        int undecoded = undecodedBytes() == 0 ? 0 : internalBuffer().capacity();
        int lineBuffer = 2 * Integer.highestOneBit(longestLine);
        return undecoded + lineBuffer + (long) HEAD_WEIGHT * unfinishedBytes;
    }

    /** If nothing was decoded, the superclass would request another read, which is wrong during a pause. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        if (isEnabled) {
            super.channelReadComplete(ctx);
        } else {
            ctx.fireChannelReadComplete();
        }
    }

    /** The superclass would decode all pipelined data when the client closes its side, so the event bypasses it. */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event instanceof ChannelInputShutdownEvent && !isEnabled && undecodedBytes() > 0) {
            ctx.fireUserEventTriggered(event);
        } else {
            super.userEventTriggered(ctx, event);
        }
    }
}
