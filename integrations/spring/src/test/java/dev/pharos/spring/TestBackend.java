package dev.pharos.spring;

import com.google.protobuf.StringValue;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.pharos.testkit.await.Await;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;

/** An instance that serves HTTP and gRPC, and misbehaves on demand. */
final class TestBackend implements AutoCloseable {
    /** Besides these, the behavior can be any HTTP status. */
    static final int HANGS = -1;

    static final int DISCONNECTS = -2;

    final AtomicInteger requests = new AtomicInteger();
    volatile int behavior = 200;
    volatile String location = "";

    private final String name;
    private final HttpServer http;
    private final Server grpc;

    TestBackend(String name) throws IOException {
        this.name = name;
        this.http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/", this::respond);
        http.start();
        this.grpc = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .addService(ServerServiceDefinition.builder("test.Backend")
                        .addMethod(grpcMethod("GET"), ServerCalls.asyncUnaryCall(this::respond))
                        .addMethod(grpcMethod("POST"), ServerCalls.asyncUnaryCall(this::respond))
                        .build())
                .build()
                .start();
    }

    static MethodDescriptor<StringValue, StringValue> grpcMethod(String method) {
        MethodDescriptor.Marshaller<StringValue> marshaller = ProtoUtils.marshaller(StringValue.getDefaultInstance());
        return MethodDescriptor.newBuilder(marshaller, marshaller)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("test.Backend/" + method)
                .setSafe(method.equals("GET"))
                .build();
    }

    String record() {
        return "{host:'127.0.0.1',ports:{http:%d,grpc:%d}}"
                .formatted(http.getAddress().getPort(), grpc.getPort());
    }

    private void respond(HttpExchange exchange) throws IOException {
        boolean isComplete = exchange.getRequestBody().readAllBytes().length > 0
                || exchange.getRequestMethod().equals("GET");
        int status = isComplete ? behavior : 411;
        requests.incrementAndGet();
        if (status > 0) {
            exchange.getResponseHeaders().add("Name", name);
            exchange.getResponseHeaders().add("Location", location);
            exchange.sendResponseHeaders(status, -1);
        }
        if (status != HANGS) {
            exchange.close();
        }
    }

    private void respond(StringValue request, StreamObserver<StringValue> response) {
        requests.incrementAndGet();
        if (behavior == 200) {
            response.onNext(StringValue.of(name));
            response.onCompleted();
        } else if (behavior != HANGS) {
            response.onError((behavior == 404 ? Status.NOT_FOUND : Status.UNAVAILABLE).asRuntimeException());
        }
    }

    @Override
    public void close() {
        http.stop(0);
        grpc.shutdownNow();
        Await.until(grpc::isTerminated);
    }
}
