package dev.pharos.server.network.http;

import dev.pharos.server.network.limits.ReceiveBudget;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpRequest;

/** Takes over an HTTP connection for another protocol, such as WebSocket. Called on the event loop. */
@FunctionalInterface
public interface ProtocolUpgrade {
    /**
     * Installs the handlers of the new protocol after the given context, which is removed afterwards.
     *
     * @param request the upgrade request, without a body; must not be released
     * @param budget memory for incomplete messages of the new protocol
     */
    void takeOver(ChannelHandlerContext place, FullHttpRequest request, ReceiveBudget budget);
}
