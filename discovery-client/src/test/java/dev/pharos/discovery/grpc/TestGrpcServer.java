package dev.pharos.discovery.grpc;

import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A gRPC server on loopback that answers with its name, or fails with a given status. */
final class TestGrpcServer implements AutoCloseable {
    private static final MethodDescriptor<StringValue, StringValue> METHOD =
            MethodDescriptor.<StringValue, StringValue>newBuilder()
                    .setType(MethodType.UNARY)
                    .setFullMethodName("test.Names/Ask")
                    .setRequestMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
                    .setResponseMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
                    .build();

    private static final String BLOCK = "held";

    private final String name;
    private final Server server;
    private final int port;
    /** One permit for each blocked call that has arrived, and for each that may continue. */
    private final Semaphore arrived = new Semaphore(0);

    private final Semaphore released = new Semaphore(0);
    private volatile Status status = Status.OK;

    /** @param port 0 for any that is free */
    TestGrpcServer(String name, int port) throws IOException {
        this.name = name;
        this.server = Grpc.newServerBuilderForPort(port, InsecureServerCredentials.create())
                .addService(ServerServiceDefinition.builder("test.Names")
                        .addMethod(METHOD, ServerCalls.asyncUnaryCall(this::answer))
                        .build())
                .build()
                .start();
        this.port = server.getPort();
    }

    private void answer(StringValue request, StreamObserver<StringValue> responses) {
        if (request.getValue().equals(BLOCK)) {
            arrived.release();
            released.acquireUninterruptibly();
        }
        if (status.isOk()) {
            responses.onNext(StringValue.of(name));
            responses.onCompleted();
        } else {
            responses.onError(status.asRuntimeException());
        }
    }

    int port() {
        return port;
    }

    /** Completes all further calls with this status. */
    void respondWith(Status newStatus) {
        status = newStatus;
    }

    void awaitBlockedCall() throws InterruptedException {
        arrived.acquire();
    }

    void releaseBlockedCall() {
        released.release();
    }

    /** Stops accepting calls, and waits for the active ones. */
    void shutdown() throws InterruptedException {
        server.shutdown().awaitTermination();
    }

    /** Aborts all calls. */
    @Override
    public void close() {
        // The blocked call may answer before its connection is closed.
        status = Status.UNAVAILABLE;
        server.shutdownNow();
        released.release();
    }

    static String ask(Channel channel) {
        return ask(channel, CallOptions.DEFAULT, "");
    }

    /** Makes a call that is only answered after {@link #releaseBlockedCall}. */
    static String askBlocking(Channel channel) {
        return ask(channel, CallOptions.DEFAULT, BLOCK);
    }

    static String ask(Channel channel, CallOptions options, String request) {
        CallOptions limited = options.getDeadline() != null ? options : options.withDeadlineAfter(60, TimeUnit.SECONDS);
        return ClientCalls.blockingUnaryCall(channel, METHOD, limited, StringValue.of(request))
                .getValue();
    }
}
