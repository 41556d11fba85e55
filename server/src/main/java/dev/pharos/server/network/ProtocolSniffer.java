package dev.pharos.server.network;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalWriteBufferingAndExceptionHandlerUtils;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ScheduledFuture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Detects the protocol of a connection from its first bytes, installs the handlers for it and removes itself. Owned by
 * the event loop of the connection.
 */
final class ProtocolSniffer extends ByteToMessageDecoder {
    private static final ProtocolNegotiationEvent NEGOTIATION_START = InternalProtocolNegotiationEvent.getDefault();

    private final Function<Channel, ChannelHandler> grpc;
    private final Optional<HttpConnectionGroup> http;
    private final Duration timeout;
    private @Nullable ScheduledFuture<?> timeoutTask;

    ProtocolSniffer(Function<Channel, ChannelHandler> grpc, Optional<HttpConnectionGroup> http, Duration timeout) {
        this.grpc = grpc;
        this.http = http;
        this.timeout = timeout;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        timeoutTask = ctx.executor().schedule(() -> detach(ctx.close()), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * gRPC starts its negotiation as soon as the connection exists, so the event is held back until the protocol is
     * known.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (!event.equals(NEGOTIATION_START)) {
            super.userEventTriggered(ctx, event);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();
        try {
            int available = Math.min(in.readableBytes(), preface.readableBytes());
            if (http.isEmpty()) {
                switchToGrpc(ctx);
            } else if (!in.slice(in.readerIndex(), available).equals(preface.slice(0, available))) {
                switchToHttp(ctx);
            } else if (available == preface.readableBytes()) {
                switchToGrpc(ctx);
            }
        } finally {
            preface.release();
        }
    }

    /** Drops the data of a connection that ends before its protocol is known. */
    @Override
    protected void decodeLast(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        in.skipBytes(in.readableBytes());
    }

    private void switchToGrpc(ChannelHandlerContext ctx) {
        ctx.pipeline().addBefore(ctx.name(), null, new WriteConsolidationHandler());
        ctx.pipeline().addAfter(ctx.name(), null, grpc.apply(ctx.channel()));
        ctx.fireUserEventTriggered(negotiationStart(ctx.pipeline().get(SslHandler.class)));
        ctx.pipeline().remove(this);
    }

    /** Calls find the TLS session of their connection among their attributes. */
    private static ProtocolNegotiationEvent negotiationStart(@Nullable SslHandler tls) {
        if (tls == null) {
            return NEGOTIATION_START;
        }
        Attributes attributes = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession())
                .build();
        return InternalProtocolNegotiationEvent.withAttributes(NEGOTIATION_START, attributes);
    }

    private void switchToHttp(ChannelHandlerContext ctx) {
        InternalWriteBufferingAndExceptionHandlerUtils.writeBufferingAndRemove(ctx.channel());
        http.orElseThrow().add(ctx.channel());
        ctx.pipeline().remove(this);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        if (timeoutTask != null) {
            timeoutTask.cancel(false);
        }
    }

    /**
     * Combines the many small buffers of HTTP/2 frames into one until the next flush. The kernel and Netty's queue
     * handle one buffer of a few kilobytes much faster than hundreds of tiny ones. Owned by the event loop of the
     * connection.
     */
    static final class WriteConsolidationHandler extends ChannelOutboundHandlerAdapter {
        private static final int SMALL_BYTES = 1024;
        private static final int BUFFER_BYTES = 16 * 1024;

        private @Nullable ByteBuf buffer;
        private List<ChannelPromise> promises = new ArrayList<>();

        /** Stops all copying until the next flush, because each failed allocation blocks for half a second. */
        private boolean isMemoryExhausted;

        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            if (!(message instanceof ByteBuf small) || small.readableBytes() > SMALL_BYTES || isMemoryExhausted) {
                writeBuffer(ctx);
                ChannelFuture unused = ctx.write(message, promise);
                return;
            }
            ByteBuf target = buffer;
            if (target != null && target.writableBytes() < small.readableBytes()) {
                writeBuffer(ctx);
                target = null;
            }
            if (target == null) {
                try {
                    target = ctx.alloc().directBuffer(BUFFER_BYTES, BUFFER_BYTES);
                } catch (OutOfMemoryError exhausted) {
                    isMemoryExhausted = true;
                    ChannelFuture unused = ctx.write(small, promise);
                    return;
                }
                buffer = target;
            }
            target.writeBytes(small);
            small.release();
            if (!promise.isVoid()) {
                promises.add(promise);
            }
        }

        @Override
        public void flush(ChannelHandlerContext ctx) {
            writeBuffer(ctx);
            isMemoryExhausted = false;
            ctx.flush();
        }

        @Override
        public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
            writeBuffer(ctx);
            detach(ctx.close(promise));
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            writeBuffer(ctx);
        }

        /** A buffer may wait for long behind unsent data, and the limits for such data count only its content. */
        private ByteBuf trimIfQueued(Channel channel, ByteBuf combined) {
            boolean hasUnsentData =
                    channel.bytesBeforeUnwritable() < channel.config().getWriteBufferHighWaterMark();
            if (!hasUnsentData || combined.readableBytes() > BUFFER_BYTES - SMALL_BYTES) {
                return combined;
            }
            try {
                ByteBuf trimmed = combined.copy();
                combined.release();
                return trimmed;
            } catch (OutOfMemoryError exhausted) {
                isMemoryExhausted = true;
                return combined;
            }
        }

        private void writeBuffer(ChannelHandlerContext ctx) {
            ByteBuf combined = buffer;
            if (combined == null) {
                return;
            }
            buffer = null;
            List<ChannelPromise> pending = promises;
            promises = new ArrayList<>(pending.size());
            ctx.write(trimIfQueued(ctx.channel(), combined)).addListener(written -> {
                if (written.isSuccess()) {
                    pending.forEach(ChannelPromise::trySuccess);
                } else {
                    pending.forEach(promise -> promise.tryFailure(written.cause()));
                }
            });
        }
    }
}
