package dev.pharos.server.network.tls;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.server.network.limits.ConnectionActivity;
import dev.pharos.server.network.limits.ReceiveAccount;
import dev.pharos.server.network.limits.ReceiveBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sets up TLS on the connections of one listener. A connection gets its TLS engine when its first byte arrives, so
 * silent ones cost no memory for it.
 *
 * @param budget memory for incomplete handshakes and records
 */
public record TlsAcceptor(TlsContext context, Plaintext plaintext, ReceiveBudget budget) {
    /** The content type of the first record of every TLS connection (RFC 8446, 5.1). */
    private static final int HANDSHAKE_RECORD = 22;

    /** The JDK keeps objects for each name that a hello lists: about 96 bytes for a protocol name that took two. */
    private static final int HEAP_PER_HANDSHAKE_BYTE = 48;

    /** Whether the same port also serves clients without TLS. */
    public enum Plaintext {
        REJECTED,
        ACCEPTED
    }

    /**
     * Puts TLS in front of all other handlers of a new connection.
     *
     * @param applicationProtocols for ALPN, the preferred one first
     * @param timeout for the first byte, and again for the handshake
     */
    public void install(Channel connection, List<String> applicationProtocols, Duration timeout) {
        connection.pipeline().addFirst(new FirstByteHandler(applicationProtocols, timeout));
    }

    private final class FirstByteHandler extends ChannelInboundHandlerAdapter {
        private final List<String> applicationProtocols;
        private final Duration timeout;
        private @Nullable Future<?> deadline;

        FirstByteHandler(List<String> applicationProtocols, Duration timeout) {
            this.applicationProtocols = applicationProtocols;
            this.timeout = timeout;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            deadline = ctx.executor().schedule(() -> detach(ctx.close()), timeout.toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            if (deadline != null) {
                deadline.cancel(false);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            if (bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD) {
                BudgetedSslHandler tls = new BudgetedSslHandler(
                        ctx, context.newServerEngine(ctx.channel().remoteAddress(), applicationProtocols));
                tls.setHandshakeTimeoutMillis(timeout.toMillis());
                context.track(ctx.channel(), tls);
                ctx.pipeline()
                        .addAfter(ctx.name(), null, new DecryptedInputHandler(tls))
                        .addAfter(ctx.name(), null, tls);
            } else if (plaintext == Plaintext.REJECTED) {
                bytes.release();
                context.reportRejection(
                        ctx.channel(), "tls: first record does not look like a TLS handshake; use https://");
                detach(ctx.close());
                return;
            }
            ctx.pipeline().remove(this);
            ctx.fireChannelRead(bytes);
        }
    }

    /** Rejects work for a second handshake: with renegotiations, a client could make the server sign indefinitely. */
    private Executor firstHandshakeOnly(Channel connection) {
        Executor threads = context.handshakeExecutor(connection);
        return step -> {
            if (connection.pipeline().get(SslHandler.class).handshakeFuture().isDone()) {
                throw new RejectedExecutionException("renegotiation is not supported");
            }
            threads.execute(step);
        };
    }

    /** Counts what TLS buffers against the budget for incomplete messages. */
    private final class BudgetedSslHandler extends SslHandler {

        private final ReceiveAccount account;
        private long helloBytes;

        /** Of the records since the last one with data; the engine may keep them as parts of a message. */
        private long undeliveredBytes;

        private boolean hasDelivered;

        BudgetedSslHandler(ChannelHandlerContext ctx, SSLEngine engine) {
            super(engine, firstHandshakeOnly(ctx.channel()));
            this.account = budget.open(ctx.channel(), () -> detach(ctx.close()));
            ctx.channel().closeFuture().addListener(closed -> account.setHeldBytes(0));
            handshakeFuture().addListener(done -> {
                helloBytes = 0;
                undeliveredBytes = 0;
                // The handler is still decoding, and a rejection would close it.
                ctx.executor().execute(() -> reportHeldBytes(ctx));
            });
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws SSLException {
            int before = in.readableBytes();
            boolean isHello = before > 0 && in.getByte(in.readerIndex()) == HANDSHAKE_RECORD;
            hasDelivered = false;
            super.decode(ctx, in, out);
            int consumed = before - in.readableBytes();
            undeliveredBytes = hasDelivered ? 0 : undeliveredBytes + consumed;
            if (!handshakeFuture().isDone()) {
                helloBytes += isHello ? consumed : 0;
                ConnectionActivity.of(ctx.channel()).markWaiting();
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
            super.channelRead(ctx, message);
            reportHeldBytes(ctx);
        }

        /**
         * The budget closes the largest connections. With a sum, these would be the handshakes that are nearly done.
         */
        private void reportHeldBytes(ChannelHandlerContext ctx) {
            if (ctx.channel().isOpen()) {
                long buffered = undeliveredBytes
                        + (actualReadableBytes() == 0 ? 0 : internalBuffer().capacity());
                account.setHeldBytes(Math.max(HEAP_PER_HANDSHAKE_BYTE * helloBytes, buffered));
            }
        }
    }

    /** Reports a failed handshake once, and keeps errors of TLS from the handlers behind it. */
    private final class DecryptedInputHandler extends ChannelInboundHandlerAdapter {
        private final BudgetedSslHandler tls;

        DecryptedInputHandler(BudgetedSslHandler tls) {
            this.tls = tls;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            tls.hasDelivered = true;
            ctx.fireChannelRead(message);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake
                    && handshake.cause() instanceof SSLException failure) {
                context.reportRejection(ctx.channel(), String.valueOf(failure.getMessage()));
            } else if (!(event instanceof SslCompletionEvent)) {
                ctx.fireUserEventTriggered(event);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            detach(ctx.close());
        }
    }
}
