package dev.pharos.samples.shop;

import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.health.HealthCheck;
import dev.pharos.discovery.health.HealthMonitor;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** The service {@code stock}: a gRPC server. Arguments: {@code ID ENDPOINT...}. */
public final class StockServer {
    private StockServer() {}

    public static void main(String... arguments) throws IOException, InterruptedException {
        String id = arguments[0];
        DiscoveryClient discovery = DiscoveryClient.connect(Arrays.copyOfRange(arguments, 1, arguments.length));

        Server server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(StockService.create(article -> article + " from " + id))
                .addService(new HealthStatusManager().getHealthService())
                .build()
                .start();
        HealthMonitor health = HealthMonitor.start(HealthCheck.grpc("127.0.0.1:" + server.getPort()));
        health.ready().join();

        Registration registration = discovery.register(RegistrationRequest.of("stock")
                .withId(id)
                .withPort("grpc", server.getPort())
                .withTtl(Duration.ofSeconds(3)));
        health.publishTo(registration);

        GracefulShutdown.closeOnExit(
                registration, // Deregisters first, so that no new calls arrive.
                () -> server.shutdown().awaitTermination(5, TimeUnit.SECONDS),
                health,
                discovery);
    }
}
