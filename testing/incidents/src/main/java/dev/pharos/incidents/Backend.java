package dev.pharos.incidents;

import com.google.common.base.Suppliers;
import com.google.protobuf.Empty;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pharos.app.Pharos;
import dev.pharos.app.PharosOptions;
import dev.pharos.client.Client;
import dev.pharos.discovery.registration.RegistrationRequest;
import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** Hosts instances that serve HTTP at a port and gRPC at the next one, registered with the default settings. */
final class Backend {
    static final String REGISTRY = "10.9.0.1:2379";

    private static final int HANGS = -1;

    private final Supplier<Pharos> pharos = Suppliers.memoize(
            () -> Pharos.connect("backend", Client.builder().endpoints(List.of(REGISTRY)), PharosOptions.defaults()));
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private volatile Incident sickness = Incident.NONE;
    private volatile long sickSince;
    private boolean isWarm;

    public static void main(String[] arguments) throws IOException {
        ChildProcess.serve(new Backend()::execute);
    }

    /** The method has side effects, so no call to it is repeated. */
    static MethodDescriptor<Empty, Empty> grpcMethod(String service) {
        MethodDescriptor.Marshaller<Empty> marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return MethodDescriptor.newBuilder(marshaller, marshaller)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(service + "/Call")
                .build();
    }

    private String execute(String[] words) throws IOException {
        switch (words[0]) {
            case "start" -> start(words[1], words[2], Integer.parseInt(words[3]));
            case "sicken" -> {
                sickSince = System.currentTimeMillis();
                sickness = Incident.valueOf(words[1]);
            }
            case "hook" -> Runtime.getRuntime().addShutdownHook(new Thread(pharos.get()::close));
            default -> {}
        }
        return "";
    }

    private void start(String service, String host, int port) throws IOException {
        HttpServer http = HttpServer.create(new InetSocketAddress(port), 100);
        http.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            String path = exchange.getRequestURI().getPath();
            if (path.equals("/" + service)) {
                work(status -> respond(exchange, status));
            } else {
                respond(exchange, path.equals("/health") ? 200 : Caller.WRONG_SERVICE);
            }
        });
        http.start();
        Grpc.newServerBuilderForPort(port + 1, InsecureServerCredentials.create())
                .directExecutor()
                .addService(ServerServiceDefinition.builder(service)
                        .addMethod(
                                grpcMethod(service),
                                ServerCalls.asyncUnaryCall(
                                        (request, response) -> work(status -> respond(response, status))))
                        .build())
                .build()
                .start();
        if (!isWarm) {
            warmUp(service, port);
        }
        pharos.get()
                .discovery()
                .register(RegistrationRequest.of(service)
                        .withHost(host)
                        .withPort("http", port)
                        .withPort("grpc", port + 1))
                .registered()
                .join();
    }

    /** A cold JVM would be ejected for its slow first calls, which would make the incident look harmless. */
    private void warmUp(String service, int port) throws IOException {
        isWarm = true;
        URI.create("http://127.0.0.1:" + port + "/" + service)
                .toURL()
                .openStream()
                .close();
        ManagedChannel channel = ManagedChannelBuilder.forAddress("127.0.0.1", port + 1)
                .usePlaintext()
                .build();
        ClientCalls.blockingUnaryCall(channel, grpcMethod(service), CallOptions.DEFAULT, Empty.getDefaultInstance());
        channel.shutdownNow();
    }

    private void work(IntConsumer responder) {
        int status = switch (sickness) {
            case STATUS_500 -> 500;
            case STATUS_503 -> 503;
            case HALF_503 -> ThreadLocalRandom.current().nextBoolean() ? 503 : 200;
            default -> 200;
        };
        long millis = switch (sickness) {
            case SLOW -> 500;
            // One second at first, and nothing after ten seconds.
            case COLD -> Math.max(0, 1000 - (System.currentTimeMillis() - sickSince) / 10);
            case HUNG -> HANGS;
            default -> 0;
        };
        if (millis == 0) {
            responder.accept(status);
        } else if (millis != HANGS) {
            Future<?> unused = timer.schedule(() -> responder.accept(status), millis, TimeUnit.MILLISECONDS);
        }
    }

    private static void respond(HttpExchange exchange, int status) {
        try (exchange) {
            exchange.sendResponseHeaders(status, -1);
        } catch (IOException gone) {
            // The caller has counted the failure.
        }
    }

    private static void respond(StreamObserver<Empty> response, int status) {
        if (status == 200) {
            response.onNext(Empty.getDefaultInstance());
            response.onCompleted();
        } else {
            response.onError((status == 500 ? Status.INTERNAL : Status.UNAVAILABLE).asRuntimeException());
        }
    }
}
