package dev.pharos.server.network;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;

/** Observes whether and how a client's connection ends. */
public final class DisconnectDetector extends ChannelDuplexHandler {
    private final Optional<InetSocketAddress> address;
    private final ChannelFutureListener onWritten = this::onWritten;
    private volatile boolean isClosedHere;
    private volatile boolean hasFailed;
    private volatile State state = State.NOT_CLOSED;

    /** Whether and how the client's side has ended the connection. */
    public enum State {
        NOT_CLOSED,
        /** It has sent a FIN. */
        SHUT_DOWN,
        /** The cause is a process that has ended with unread data, or a firewall. */
        RESET
    }

    private DisconnectDetector(Channel connection) {
        this.address = connection.remoteAddress() instanceof InetSocketAddress ip ? Optional.of(ip) : Optional.empty();
    }

    /** Must be called on the connection's event loop. */
    static DisconnectDetector of(Channel connection) {
        DisconnectDetector end = connection.pipeline().get(DisconnectDetector.class);
        if (end == null) {
            end = new DisconnectDetector(connection);
            connection.pipeline().addFirst(end);
        }
        return end;
    }

    public Optional<InetSocketAddress> address() {
        return address;
    }

    public boolean isOpen() {
        return state == State.NOT_CLOSED && !isClosedHere && !hasFailed;
    }

    public State state() {
        return state;
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        isClosedHere |= ctx.channel().isActive() && !hasFailed;
        detach(ctx.close(promise));
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        detach(ctx.write(message, promise.unvoid()).addListener(onWritten));
    }

    /** Netty closes a connection by itself if a write fails. */
    private void onWritten(ChannelFuture write) {
        if (!write.isSuccess() && !(write.cause() instanceof ClosedChannelException)) {
            hasFailed = true;
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        hasFailed = true;
        if (!isClosedHere && cause instanceof IOException) {
            state = State.RESET;
        }
        ctx.fireExceptionCaught(cause);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (!isClosedHere) {
            state = hasFailed ? State.RESET : State.SHUT_DOWN;
        }
        ctx.fireChannelInactive();
    }
}
