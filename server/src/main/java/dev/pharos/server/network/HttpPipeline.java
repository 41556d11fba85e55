package dev.pharos.server.network;

import io.netty.channel.ChannelPipeline;

/**
 * Installs the handlers of an HTTP/1.1 server, including its codec, at the end of a pipeline. Called on the event loop
 * of the connection; data that was already read is delivered after it returns.
 *
 * <p>When the listener stops, it closes each connection through the whole pipeline, so a handler may delay the close
 * until the current response is sent. Connections that are still open after the drain timeout are closed without asking
 * the handlers.
 */
@FunctionalInterface
public interface HttpPipeline {
    void install(ChannelPipeline pipeline);
}
