package dev.pharos.server.network;

import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import java.util.List;

/**
 * The gRPC services of a listener. Calls run on the event loop of their connection, so services must not block.
 *
 * @param interceptors in the order in which they see a call
 * @param tracers receive the start, the end and the messages of every call
 * @param responseLimits limits for open calls and for responses that clients read slowly
 * @param maxOperations maximum number of operations in one branch of a transaction
 */
public record GrpcServerConfig(
        List<ServerServiceDefinition> services,
        List<ServerInterceptor> interceptors,
        List<ServerStreamTracer.Factory> tracers,
        ResponseLimits responseLimits,
        int maxOperations) {
    public GrpcServerConfig {
        services = List.copyOf(services);
        interceptors = List.copyOf(interceptors);
        tracers = List.copyOf(tracers);
    }
}
