package dev.pharos.server.process;

import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.network.GrpcServerConfig;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.util.UUID;

/** An in-process gRPC server with all services, which the JSON gateway calls like any other client. */
public final class InProcessGrpcServer implements AutoCloseable {
    private final Server server;
    private final ManagedChannel channel;

    public InProcessGrpcServer(GrpcServerConfig grpc) {
        String name = UUID.randomUUID().toString();
        InProcessServerBuilder builder =
                InProcessServerBuilder.forName(name).directExecutor().maxInboundMetadataSize(Integer.MAX_VALUE);
        grpc.tracers().forEach(builder::addStreamTracerFactory);
        for (ServerServiceDefinition service : grpc.services()) {
            builder.addService(ServerInterceptors.interceptForward(service, grpc.interceptors()));
        }
        try {
            this.server = builder.build().start();
            this.channel = InProcessChannelBuilder.forName(name)
                    .directExecutor()
                    .maxInboundMessageSize(Integer.MAX_VALUE)
                    .build();
        } catch (IOException failure) {
            throw new ServerStartException("the in-process gRPC server did not start", failure);
        }
    }

    Channel channel() {
        return channel;
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }
}
