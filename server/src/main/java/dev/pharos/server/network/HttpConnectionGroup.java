package dev.pharos.server.network;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.server.network.ListenerProtocols.HttpPipeline;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The open HTTP/1.1 connections of one listener. Thread-safe. */
final class HttpConnectionGroup {
    private final HttpPipeline http;

    /** Stays closed after close, so that connections added later are closed immediately. */
    private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    HttpConnectionGroup(HttpPipeline http) {
        this.http = http;
    }

    /**
     * Installs the HTTP handlers on a connection. A client may close its output side and still read the response, so
     * half-closed channels stay open, and the handlers receive an event.
     */
    void add(Channel channel) {
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        http.install(channel.pipeline());
        open.add(channel);
    }

    void closeGracefully() {
        detach(open.close());
    }

    void closeImmediately() {
        for (Channel channel : open) {
            ChannelHandlerContext first = channel.pipeline().firstContext();
            detach(first == null ? channel.close() : first.close());
        }
    }

    boolean awaitTermination(Duration time) throws InterruptedException {
        return open.newCloseFuture().await(time.toNanos(), TimeUnit.NANOSECONDS);
    }
}
