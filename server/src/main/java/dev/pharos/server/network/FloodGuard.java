package dev.pharos.server.network;

import dev.pharos.runtime.budget.FairReadHandler;
import dev.pharos.server.observation.log.LogThrottle;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Protects against HTTP/2 floods: closes connections that receive too many frames that cause work without being part of
 * a request, with the error {@code ENHANCE_YOUR_CALM}. gRPC limits pings itself. Below these limits, the
 * {@link FairReadHandler} slows floods down. Owned by the event loop of the connection.
 */
final class FloodGuard extends Http2FrameListenerDecorator {
    static final int WINDOW_SECONDS = 10;

    /**
     * A client with one connection may cancel thousands of calls per second permanently, or all its open calls at once.
     * The limit of 100,000 per window allows that, and bounds the cost of connections that do nothing else.
     * The agent's {@code ResetThrottle} relies on this value.
     */
    static final int MAX_RESETS = 100_000;

    /** Normal clients send only a few of these during a connection. */
    static final int MAX_IDLE_FRAMES = 1_000;

    private static final System.Logger LOG = System.getLogger(FloodGuard.class.getName());
    private static final LogThrottle THROTTLE = new LogThrottle();

    private final LongSupplier clock;
    private long windowStartNanos;
    private int resets;
    private int idleFrames;

    /** @param clock returns nanoseconds */
    FloodGuard(Http2FrameListener next, LongSupplier clock) {
        super(next);
        this.clock = clock;
        this.windowStartNanos = clock.getAsLong();
    }

    @Override
    public void onRstStreamRead(ChannelHandlerContext ctx, int streamId, long errorCode) throws Http2Exception {
        countWasted(ctx);
        if (++resets > MAX_RESETS) {
            throw flood(ctx, MAX_RESETS, "cancelled calls");
        }
        super.onRstStreamRead(ctx, streamId, errorCode);
    }

    @Override
    public int onDataRead(ChannelHandlerContext ctx, int streamId, ByteBuf data, int padding, boolean endOfStream)
            throws Http2Exception {
        if (!data.isReadable() && !endOfStream) {
            countIdle(ctx);
        }
        return super.onDataRead(ctx, streamId, data, padding, endOfStream);
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) throws Http2Exception {
        countIdle(ctx);
        super.onSettingsRead(ctx, settings);
    }

    @Override
    public void onSettingsAckRead(ChannelHandlerContext ctx) throws Http2Exception {
        countIdle(ctx);
        super.onSettingsAckRead(ctx);
    }

    @Override
    public void onPingRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
        countWasted(ctx);
        super.onPingRead(ctx, data);
    }

    @Override
    public void onPingAckRead(ChannelHandlerContext ctx, long data) throws Http2Exception {
        countIdle(ctx);
        super.onPingAckRead(ctx, data);
    }

    @Override
    public void onPriorityRead(
            ChannelHandlerContext ctx, int streamId, int streamDependency, short weight, boolean exclusive)
            throws Http2Exception {
        countIdle(ctx);
        super.onPriorityRead(ctx, streamId, streamDependency, weight, exclusive);
    }

    @Override
    public void onUnknownFrame(
            ChannelHandlerContext ctx, byte frameType, int streamId, Http2Flags flags, ByteBuf payload)
            throws Http2Exception {
        countIdle(ctx);
        super.onUnknownFrame(ctx, frameType, streamId, flags, payload);
    }

    private void countIdle(ChannelHandlerContext ctx) throws Http2Exception {
        countWasted(ctx);
        if (++idleFrames > MAX_IDLE_FRAMES) {
            throw flood(ctx, MAX_IDLE_FRAMES, "empty or control frames");
        }
    }

    private void countWasted(ChannelHandlerContext ctx) {
        FairReadHandler reader = ctx.pipeline().get(FairReadHandler.class);
        if (reader != null) {
            reader.onWastedFrame();
        }
        long now = clock.getAsLong();
        if (now - windowStartNanos > TimeUnit.SECONDS.toNanos(WINDOW_SECONDS)) {
            windowStartNanos = now;
            resets = 0;
            idleFrames = 0;
        }
    }

    private static Http2Exception flood(ChannelHandlerContext ctx, int limit, String kind) {
        return flood(ctx, "more than " + limit + " " + kind + " in " + WINDOW_SECONDS + " s");
    }

    /** Logs the reason, rate-limited, and returns the exception that closes the connection. */
    static Http2Exception flood(ChannelHandlerContext ctx, String reason) {
        long times = THROTTLE.eventsToLog();
        if (times > 0) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "closed {1} client connection(s) because of an HTTP/2 flood;"
                            + " the last connection, from {2}, sent {0}",
                    reason,
                    times,
                    ctx.channel().remoteAddress());
        }
        return Http2Exception.connectionError(Http2Error.ENHANCE_YOUR_CALM, reason);
    }
}
