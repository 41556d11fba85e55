package dev.pharos.server.network;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.netty.channel.ChannelHandler;
import io.netty.util.AsciiString;
import java.time.Duration;
import java.util.Optional;

/** Puts a {@link ProtocolSniffer} in front of gRPC's own protocol negotiation. */
final class SharedPortNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    private final InternalProtocolNegotiator.ProtocolNegotiator plaintext;
    private final Optional<HttpConnectionGroup> http;
    private final Duration protocolTimeout;

    SharedPortNegotiator(Optional<HttpConnectionGroup> http, ListenOptions options, GrpcServerConfig services) {
        this.plaintext = new FilteringNegotiator(options, services);
        this.http = http;
        this.protocolTimeout = options.protocolTimeout();
    }

    @Override
    public AsciiString scheme() {
        return plaintext.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        return new ProtocolSniffer(() -> plaintext.newHandler(grpc), http, protocolTimeout);
    }

    @Override
    public void close() {
        plaintext.close();
    }
}
