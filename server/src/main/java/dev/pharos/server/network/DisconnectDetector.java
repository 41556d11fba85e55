package dev.pharos.server.network;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;

/** The client's end of a connection. */
public final class DisconnectDetector extends ChannelDuplexHandler {
    private final Optional<InetSocketAddress> address;
    private boolean isClosedHere;
    private boolean hasFailed;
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
        // Netty closes a connection by itself if a write fails.
        detach(ctx.write(message, promise.unvoid())
                .addListener(written ->
                        hasFailed |= !written.isSuccess() && !(written.cause() instanceof ClosedChannelException)));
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
