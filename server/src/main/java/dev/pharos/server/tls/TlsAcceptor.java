package dev.pharos.server.tls;

import dev.pharos.server.receive.ReceiveAccount;
import dev.pharos.server.receive.ReceiveBudget;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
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
// The pipeline shows that a channel is closed.
@SuppressWarnings("FutureReturnValueIgnored")
public record TlsAcceptor(TlsContext context, Plaintext plaintext, ReceiveBudget budget) {
    /** The content type of the first record of every TLS connection (RFC 8446, 5.1). */
    private static final int HANDSHAKE_RECORD = 22;

    /** The JDK keeps objects for each name that a hello lists: about 96 bytes for a protocol name that took two. */
    private static final int HEAP_PER_HANDSHAKE_BYTE = 48;

    /** Whether the same port also serves clients without TLS. */
    public enum Plaintext {
        REFUSED,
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
            deadline = ctx.executor().schedule((Runnable) ctx::close, timeout.toNanos(), TimeUnit.NANOSECONDS);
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
                SslHandler tls = new BudgetedSslHandler(
                        ctx, context.newServerEngine(ctx.channel().remoteAddress(), applicationProtocols));
                tls.setHandshakeTimeoutMillis(timeout.toMillis());
                context.track(ctx.channel(), tls);
                ctx.pipeline().addAfter(ctx.name(), null, new FailureHandler()).addAfter(ctx.name(), null, tls);
            } else if (plaintext == Plaintext.REFUSED) {
                bytes.release();
                context.reportRejection(
                        ctx.channel(), "tls: first record does not look like a TLS handshake; use https://");
                ctx.close();
                return;
            }
            ctx.pipeline().remove(this);
            ctx.fireChannelRead(bytes);
        }
    }

    /** Counts what TLS buffers against the budget for incomplete messages. */
    private final class BudgetedSslHandler extends SslHandler {
        private final ReceiveAccount account;
        private long handshakeBytes;

        BudgetedSslHandler(ChannelHandlerContext ctx, SSLEngine engine) {
            super(engine, context.handshakeExecutor(ctx.channel()));
            this.account = budget.open(ctx.executor(), ctx::close);
            ctx.channel().closeFuture().addListener(closed -> account.setHeldBytes(0));
            handshakeFuture().addListener(done -> {
                handshakeBytes = 0;
                // The handler is still decoding, and a refusal would close it.
                ctx.executor().execute(() -> updateAccount(ctx.channel()));
            });
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
            handshakeBytes = handshakeFuture().isDone() ? 0 : handshakeBytes + ((ByteBuf) message).readableBytes();
            super.channelRead(ctx, message);
            updateAccount(ctx.channel());
        }

        private void updateAccount(Channel channel) {
            if (channel.isOpen()) {
                account.setHeldBytes(handshakeBytes * HEAP_PER_HANDSHAKE_BYTE
                        + (actualReadableBytes() == 0 ? 0 : internalBuffer().capacity()));
            }
        }
    }

    /** Reports a failed handshake once, and keeps errors of TLS from the handlers behind it. */
    private final class FailureHandler extends ChannelInboundHandlerAdapter {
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
            ctx.close();
        }
    }
}
