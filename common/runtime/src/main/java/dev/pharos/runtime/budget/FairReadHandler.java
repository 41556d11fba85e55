package dev.pharos.runtime.budget;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Shares an event loop fairly between its connections, by passing on received data for about a millisecond at a time.
 * The rest waits until the loop has served its other connections. Otherwise a megabyte of requests that are started and
 * cancelled immediately would block all other clients for a second. A connection whose client doesn't read its
 * responses isn't read from either. Owned by the event loop of the connection.
 */
public final class FairReadHandler extends ChannelDuplexHandler {
    public static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MIN_CHUNK_BYTES = 1024;
    private static final int MAX_CHUNK_BYTES = 1 << 20;

    /**
     * Netty stops sending response data before this limit; only rejections, the ends of calls and acknowledgements can
     * exceed it. A client that reads its responses is therefore never blocked, however long they are.
     */
    static final int MAX_UNREAD_BYTES = 256 * 1024;

    /** A turn with this many cancelled calls and frames that belong to no request is part of a flood. */
    static final int FLOOD_FRAMES = 16;

    /** This many consecutive flood turns skip the shared throttle, because normal clients also cancel in bursts. */
    static final int TOLERATED_FLOOD_TURNS = 4;

    /** Keeps a client that is disconnected for a flood from starting another flood immediately. */
    static final long FLOOD_CLOSE_MILLIS = 500;

    /**
     * Gives the floods on all connections of a listener together about a tenth of one processor. A limit for each
     * connection would multiply with their number. Beyond about 100 connections, each gets a turn per second.
     * Thread-safe.
     */
    public static final class FloodThrottle {
        private static final int PAUSE_FACTOR = 10;
        private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

        private long paidAtNanos;

        public FloodThrottle(long nowNanos) {
            this.paidAtNanos = nowNanos;
        }

        /** Counts a turn, and returns the pause after it. */
        synchronized long pauseNanos(long turnNanos, long nowNanos) {
            // A much longer turn means that the thread was not running.
            long cost = PAUSE_FACTOR * Math.min(turnNanos, 4 * TURN_NANOS);
            long pause = Math.min(MAX_PAUSE_NANOS, Math.max(0, paidAtNanos - nowNanos) + cost);
            paidAtNanos = nowNanos + pause;
            return pause;
        }
    }

    private final ChannelHandler next;
    private final FloodThrottle floods;
    private final LongSupplier clock;
    private final Queue<ByteBuf> waiting = new ArrayDeque<>();

    /** How much to pass on at once; adapted to the time that earlier chunks took. */
    private int chunkBytes = 4 * MIN_CHUNK_BYTES;

    private final InvalidRequestThrottle invalidRequests;

    /** The pause before the next turn; 0 unless the connection floods or repeats invalid requests. */
    private long throttleNanos;

    private int wastedFramesInTurn;
    private int floodTurns;
    private boolean isClosing;
    private long turnStartNanos;
    private boolean turnStarted;

    /** While true, no data is passed on or read from the socket. */
    private boolean paused;

    /** Whether the next turn starts only when the client has read its responses. */
    private boolean waitsForClient;

    /**
     * Creates a handler that inserts {@code next} after itself in the pipeline.
     *
     * @param clock returns nanoseconds
     */
    public FairReadHandler(ChannelHandler next, FloodThrottle floods, LongSupplier clock) {
        this.floods = floods;
        this.next = next;
        this.clock = clock;
        this.invalidRequests = new InvalidRequestThrottle(clock.getAsLong());
    }

    /** Counts a request that was rejected without being read. */
    public void onInvalidRequest(long bytes) {
        throttleNanos = Math.max(throttleNanos, invalidRequests.pauseNanos(bytes, clock.getAsLong()));
    }

    /** Counts a frame that causes work without being part of a request. */
    public void onWastedFrame() {
        wastedFramesInTurn++;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.pipeline().addAfter(ctx.name(), null, next);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        waiting.add((ByteBuf) message);
        if (!paused) {
            passOn(ctx);
        }
    }

    private void passOn(ChannelHandlerContext ctx) {
        if (!turnStarted && !waiting.isEmpty()) {
            turnStarted = true;
            floodTurns = wastedFramesInTurn >= FLOOD_FRAMES ? floodTurns : 0;
            wastedFramesInTurn = 0;
            turnStartNanos = clock.getAsLong();
        }
        long before = turnStartNanos;
        while (!waiting.isEmpty()) {
            ByteBuf chunk = nextChunk();
            int bytes = chunk.readableBytes();
            ctx.fireChannelRead(chunk);
            long now = clock.getAsLong();
            adaptChunkSize(bytes, now - before);
            before = now;
            if (wastedFramesInTurn >= FLOOD_FRAMES) {
                long pause = floods.pauseNanos(now - turnStartNanos, now);
                throttleNanos = Math.max(throttleNanos, ++floodTurns > TOLERATED_FLOOD_TURNS ? pause : TURN_NANOS);
            }
            if (isClosing || now - turnStartNanos > TURN_NANOS || throttleNanos > 0 || hasUnreadResponses(ctx)) {
                pause(ctx);
                return;
            }
        }
    }

    private ByteBuf nextChunk() {
        ByteBuf first = waiting.element();
        return first.readableBytes() > chunkBytes ? first.readRetainedSlice(chunkBytes) : waiting.remove();
    }

    private void adaptChunkSize(int bytes, long nanos) {
        if (nanos > TURN_NANOS) {
            chunkBytes = Math.max(MIN_CHUNK_BYTES, chunkBytes / 2);
        } else if (bytes == chunkBytes && nanos < TURN_NANOS / 4) {
            chunkBytes = Math.min(MAX_CHUNK_BYTES, chunkBytes * 2);
        }
    }

    /** Stops reading from the socket, so that no more data waits here than was already read. */
    private void pause(ChannelHandlerContext ctx) {
        paused = true;
        ctx.channel().config().setAutoRead(false);
        scheduleTurn(ctx);
    }

    private void scheduleTurn(ChannelHandlerContext ctx) {
        // A task without a delay would run before the loop handles its other connections.
        detach(ctx.executor().schedule(() -> resume(ctx), 1 + throttleNanos, TimeUnit.NANOSECONDS));
        throttleNanos = 0;
    }

    private static boolean hasUnreadResponses(ChannelHandlerContext ctx) {
        return ctx.channel().bytesBeforeWritable() > MAX_UNREAD_BYTES;
    }

    /** Netty's HTTP/2 handler requests more data after every read, so these requests are ignored during a pause. */
    @Override
    public void read(ChannelHandlerContext ctx) {
        if (!paused) {
            ctx.read();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (waitsForClient && ctx.channel().isWritable()) {
            waitsForClient = false;
            scheduleTurn(ctx);
        }
        ctx.fireChannelWritabilityChanged();
    }

    private void resume(ChannelHandlerContext ctx) {
        if (ctx.isRemoved() || isClosing) {
            return;
        }
        if (hasUnreadResponses(ctx)) {
            waitsForClient = true;
            return;
        }
        paused = false;
        turnStarted = false;
        passOn(ctx);
        if (!paused) {
            turnStarted = false;
            ctx.channel().config().setAutoRead(true);
        }
        ctx.fireChannelReadComplete();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        turnStarted = false;
        ctx.fireChannelReadComplete();
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        isClosing |= wastedFramesInTurn > 0 && !waiting.isEmpty();
        if (isClosing) {
            detach(ctx.executor()
                    .schedule(() -> detach(ctx.close(promise)), FLOOD_CLOSE_MILLIS, TimeUnit.MILLISECONDS));
        } else {
            detach(ctx.close(promise));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        releaseWaiting();
        ctx.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        releaseWaiting();
    }

    private void releaseWaiting() {
        waiting.forEach(ByteBuf::release);
        waiting.clear();
    }
}
