package dev.pharos.runtime.budget;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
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

    private final ChannelHandler next;
    private final LongSupplier clock;
    private final Queue<ByteBuf> waiting = new ArrayDeque<>();

    /** How much to pass on at once; adapted to the time that earlier chunks took. */
    private int chunkBytes = 4 * MIN_CHUNK_BYTES;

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
    public FairReadHandler(ChannelHandler next, LongSupplier clock) {
        this.next = next;
        this.clock = clock;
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
            if (now - turnStartNanos > TURN_NANOS || hasUnreadResponses(ctx)) {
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
        detach(ctx.executor().schedule(() -> resume(ctx), 1, TimeUnit.NANOSECONDS));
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
        if (ctx.isRemoved()) {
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
