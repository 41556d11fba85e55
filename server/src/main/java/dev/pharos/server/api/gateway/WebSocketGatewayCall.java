package dev.pharos.server.api.gateway;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.protobuf.Message;
import dev.pharos.server.api.gateway.GatewayCall.GatewayResponse;
import dev.pharos.server.api.gateway.JsonResponseEncoder.Text;
import dev.pharos.server.network.limits.ReceiveAccount;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.wire.internal.GrpcRejection;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import org.jspecify.annotations.Nullable;

/**
 * A gateway call over a WebSocket. Owned by the event loop of the channel.
 *
 * <p>Incoming text frames are read as one sequence of JSON objects, regardless of frame boundaries; each response is
 * one text frame. The end of the call closes the WebSocket, and vice versa.
 */
final class WebSocketGatewayCall extends SimpleChannelInboundHandler<WebSocketFrame> {
    private final GatewayCall.Settings settings;
    private final MethodDescriptor<Message, Message> method;
    private final Metadata headers;
    private final ReceiveBudget budget;
    private @Nullable GatewayCall call;
    private @Nullable ReceiveAccount account;

    WebSocketGatewayCall(
            GatewayCall.Settings settings,
            MethodDescriptor<Message, Message> method,
            Metadata headers,
            ReceiveBudget budget) {
        this.settings = settings;
        this.method = method;
        this.headers = headers;
        this.budget = budget;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        boolean stream = !method.getType().serverSendsOneMessage();
        call = GatewayCall.open(
                settings,
                method,
                headers,
                new WebSocketResponse(ctx, stream),
                () -> ctx.channel().config().setAutoRead(true));
        account = budget.open(ctx.channel(), () -> reject(ctx));
    }

    private void reject(ChannelHandlerContext ctx) {
        if (account != null) {
            account.setHeldBytes(0);
            account = null;
        }
        cancel();
        detach(ctx.writeAndFlush(new CloseWebSocketFrame(WebSocketCloseStatus.TRY_AGAIN_LATER)));
        // Waiting for the write would let a client that does not read keep its memory.
        detach(ctx.close());
    }

    /** Reports the memory of incomplete frames and requests to the budget. */
    void reportHeldBytes(long frameBytes) {
        if (account != null && call != null) {
            account.setHeldBytes(frameBytes + call.heldBytes());
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, WebSocketFrame frame) {
        if (frame instanceof PingWebSocketFrame) {
            pong(ctx, frame.content());
        } else if (frame instanceof CloseWebSocketFrame) {
            cancel();
            ctx.writeAndFlush(frame.retain()).addListener(ChannelFutureListener.CLOSE);
        } else if (frame instanceof TextWebSocketFrame
                || frame instanceof BinaryWebSocketFrame
                || frame instanceof ContinuationWebSocketFrame) {
            feed(ctx, frame.content());
        }
    }

    /**
     * Closes the connection if the client sends pings but doesn't read the responses, which would otherwise accumulate.
     */
    private static void pong(ChannelHandlerContext ctx, ByteBuf content) {
        if (ctx.channel().isWritable()) {
            detach(ctx.writeAndFlush(new PongWebSocketFrame(content.retain())));
        } else {
            detach(ctx.close());
        }
    }

    private void feed(ChannelHandlerContext ctx, ByteBuf bytes) {
        if (call == null) {
            return;
        }
        call.feed(bytes);
        int waiting = call.waitingBytes();
        if (waiting > settings.maxTextBytes()) {
            call.reject(GrpcRejection.messageTooLarge(waiting, settings.maxMessageBytes()));
        } else if (waiting > 0 && !call.hasSingleRequest() && !call.isReady()) {
            ctx.channel().config().setAutoRead(false);
        }
    }

    private void cancel() {
        if (call != null) {
            call.cancel();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (call != null) {
            call.onWritable();
        }
        ctx.fireChannelWritabilityChanged();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            detach(ctx.close());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        cancel();
        if (account != null) {
            account.setHeldBytes(0);
        }
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        detach(ctx.close());
    }

    /** Sends the result of the call as WebSocket frames. */
    private record WebSocketResponse(ChannelHandlerContext ctx, boolean stream) implements GatewayResponse {
        @Override
        public GatewayJson.Format format() {
            return stream
                    ? GatewayJson.Format.ofStream("", ctx.alloc())
                    : GatewayJson.Format.ofSingleResponse(ctx.alloc());
        }

        @Override
        public void send(Text text) {
            ctx.writeAndFlush(new TextWebSocketFrame(text.bytes()))
                    .addListener(written -> text.onSent().run());
        }

        @Override
        public void reject(Status status) {
            send(GatewayJson.error(status, ""));
            close();
        }

        @Override
        public void close(Status status, String explanation) {
            if (!status.isOk()) {
                send(stream ? GatewayJson.streamError(status, explanation) : GatewayJson.error(status, explanation));
            }
            close();
        }

        private void close() {
            ctx.writeAndFlush(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE))
                    .addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void abort() {
            detach(ctx.close());
        }

        private void send(ByteBuf text) {
            detach(ctx.writeAndFlush(new TextWebSocketFrame(text)));
        }

        @Override
        public boolean isWritable() {
            return ctx.channel().isWritable();
        }
    }
}
