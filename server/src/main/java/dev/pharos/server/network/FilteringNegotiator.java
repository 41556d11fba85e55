package dev.pharos.server.network;

import dev.pharos.runtime.budget.FairReadHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.channel.ChannelHandler;
import io.netty.util.AsciiString;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Sets up gRPC connections, with the handlers that limit messages and open calls and share the event loop
 * fairly.
 */
final class FilteringNegotiator implements InternalProtocolNegotiator.ProtocolNegotiator {
    private final InternalProtocolNegotiator.ProtocolNegotiator plaintext =
            InternalProtocolNegotiators.serverPlaintext();
    private final FairReadHandler.FloodThrottle floods = new FairReadHandler.FloodThrottle(System.nanoTime());
    private final ListenOptions options;
    private final ResponseLimits pace;
    private final Set<String> streamingPaths;

    FilteringNegotiator(ListenOptions options, GrpcServerConfig services) {
        this.options = options;
        this.pace = services.responseLimits();
        this.streamingPaths = services.services().stream()
                .flatMap(service -> service.getMethods().stream())
                .map(ServerMethodDefinition::getMethodDescriptor)
                .filter(method -> !method.getType().clientSendsOneMessage())
                .map(method -> '/' + method.getFullMethodName())
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public AsciiString scheme() {
        return plaintext.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
        InboundMessageLimiter.installIn(grpc, options, streamingPaths);
        GrpcRequestFilter.installIn(grpc, pace.refusalMemory());
        return new FairReadHandler(plaintext.newHandler(grpc), floods, System::nanoTime);
    }

    @Override
    public void close() {
        plaintext.close();
    }
}
