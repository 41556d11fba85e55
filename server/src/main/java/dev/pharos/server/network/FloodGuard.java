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
 * a request, with the error {@code ENHANCE_YOUR_CALM}. gRPC limits pings itself. Cancelled calls have no limit,
 * because a proxy cancels on behalf of all its clients. Their work stays charged to their tenant until it has ended,
 * and the {@link FairReadHandler} shares the event loop. Owned by the event loop of the connection.
 */
final class FloodGuard extends Http2FrameListenerDecorator {
    static final int WINDOW_SECONDS = 10;

    /** Normal clients send only a few of these during a connection. */
    static final int MAX_IDLE_FRAMES = 1_000;

    private static final System.Logger LOG = System.getLogger(FloodGuard.class.getName());
    private static final LogThrottle THROTTLE = new LogThrottle();

    private final LongSupplier clock;
    private long windowStartNanos;
    private int idleFrames;

    /** @param clock returns nanoseconds */
    FloodGuard(Http2FrameListener next, LongSupplier clock) {
        super(next);
        this.clock = clock;
        this.windowStartNanos = clock.getAsLong();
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
        long now = clock.getAsLong();
        if (now - windowStartNanos > TimeUnit.SECONDS.toNanos(WINDOW_SECONDS)) {
            windowStartNanos = now;
            idleFrames = 0;
        }
        if (++idleFrames > MAX_IDLE_FRAMES) {
            throw flood(ctx, "more than " + MAX_IDLE_FRAMES + " empty or control frames in " + WINDOW_SECONDS + " s");
        }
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
