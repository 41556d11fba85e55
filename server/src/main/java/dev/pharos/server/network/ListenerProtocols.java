package dev.pharos.server.network;

import dev.pharos.server.network.tls.TlsAcceptor;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The protocols of a listener: gRPC, HTTP/1.1, or both on the same port, with or without TLS. */
public record ListenerProtocols(
        Optional<GrpcServerConfig> grpc, Optional<HttpPipeline> http, Optional<TlsAcceptor> tls) {
    public ListenerProtocols {
        if (grpc.isEmpty() && http.isEmpty()) {
            throw new IllegalArgumentException("a listener requires at least one protocol");
        }
    }

    public static ListenerProtocols both(GrpcServerConfig grpc, HttpPipeline http) {
        return new ListenerProtocols(Optional.of(grpc), Optional.of(http), Optional.empty());
    }

    public static ListenerProtocols grpcOnly(GrpcServerConfig grpc) {
        return new ListenerProtocols(Optional.of(grpc), Optional.empty(), Optional.empty());
    }

    public static ListenerProtocols httpOnly(HttpPipeline http) {
        return new ListenerProtocols(Optional.empty(), Optional.of(http), Optional.empty());
    }

    public ListenerProtocols withTls(TlsAcceptor acceptor) {
        return new ListenerProtocols(grpc, http, Optional.of(acceptor));
    }

    /**
     * Puts TLS, if there is any, in front of a new connection. ALPN prefers HTTP/1.1: gRPC clients offer only HTTP/2,
     * while curl and browsers offer both and want the HTTP pages.
     */
    void installTls(Channel connection, Duration timeout) {
        List<String> names = Stream.concat(http.map(present -> "http/1.1").stream(), grpc.map(present -> "h2").stream())
                .toList();
        tls.ifPresent(acceptor -> acceptor.install(connection, names, timeout));
    }

    /**
     * Installs the handlers of an HTTP/1.1 server, including its codec, at the end of a pipeline. Called on the event
     * loop of the connection; data that was already read is delivered after it returns.
     *
     * <p>When the listener stops, it closes each connection through the whole pipeline, so a handler may delay the
     * close until the current response is sent. Connections that are still open after the drain timeout are closed
     * without asking the handlers.
     */
    @FunctionalInterface
    public interface HttpPipeline {
        void install(ChannelPipeline pipeline);
    }
}
