package dev.pharos.server.process;

import dev.pharos.server.api.gateway.JsonGateway;
import dev.pharos.server.api.gateway.ResponseMemoryLimiter;
import dev.pharos.server.api.grpc.ClientMetadataInterceptor;
import dev.pharos.server.config.HttpOptions.MetricsDetail;
import dev.pharos.server.network.GrpcServerConfig;
import dev.pharos.server.network.ListenerProtocols;
import dev.pharos.server.network.ResponseLimits;
import dev.pharos.server.network.http.HttpConnection;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.server.observation.metrics.ServerMetrics;
import dev.pharos.server.process.warmup.StubServices;
import dev.pharos.server.process.warmup.WarmUpTarget;
import dev.pharos.wire.internal.budget.FairExecutor;
import io.grpc.ServerServiceDefinition;
import java.util.List;

/** An endpoint with stub services for the JVM warm-up. Its metrics are not exposed. */
public final class WarmUpEndpoint implements WarmUpTarget {
    private static final int MAX_MESSAGE_BYTES = 1 << 20;
    private static final long BUDGET_BYTES = 16L * MAX_MESSAGE_BYTES;

    private final GrpcServerConfig grpc;
    private final InProcessGrpcServer inProcessServer;

    private WarmUpEndpoint(GrpcServerConfig grpc, InProcessGrpcServer inProcessServer) {
        this.grpc = grpc;
        this.inProcessServer = inProcessServer;
    }

    public static WarmUpTarget open() {
        List<ServerServiceDefinition> services = StubServices.definitions();
        ServerMetrics unusedMetrics = new ServerMetrics(MetricsDetail.BASIC);
        unusedMetrics
                .grpc()
                .track(services.stream()
                        .map(ServerServiceDefinition::getServiceDescriptor)
                        .toList());
        GrpcServerConfig grpc = new GrpcServerConfig(
                services,
                List.of(new ClientMetadataInterceptor(() -> true)),
                List.of(unusedMetrics.grpc()),
                ResponseLimits.defaults(FairExecutor.direct()));
        return new WarmUpEndpoint(grpc, InProcessGrpcServer.open(grpc));
    }

    @Override
    public ListenerProtocols protocols() {
        JsonGateway gateway = new JsonGateway(
                inProcessServer.channel(), MAX_MESSAGE_BYTES, Integer.MAX_VALUE, ResponseMemoryLimiter.UNLIMITED);
        return ListenerProtocols.both(
                grpc,
                pipeline -> HttpConnection.install(
                        pipeline,
                        exchange -> gateway.begin(exchange, exchange.head().path()),
                        new ReceiveBudget(BUDGET_BYTES)));
    }

    @Override
    public void close() {
        inProcessServer.close();
    }
}
