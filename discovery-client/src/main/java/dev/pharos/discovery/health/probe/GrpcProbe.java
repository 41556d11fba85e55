package dev.pharos.discovery.health.probe;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.Int32Value;
import com.google.protobuf.StringValue;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import org.jspecify.annotations.Nullable;

/** Queries gRPC's standard health service, {@code grpc.health.v1}. Thread-safe. */
public final class GrpcProbe implements Probe {
    /**
     * The messages of {@code Check}: request and response have a single field each, and so are encoded like these two
     * wrappers.
     */
    private static final MethodDescriptor<StringValue, Int32Value> CHECK =
            MethodDescriptor.<StringValue, Int32Value>newBuilder()
                    .setType(MethodType.UNARY)
                    .setFullMethodName("grpc.health.v1.Health/Check")
                    .setRequestMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
                    .setResponseMarshaller(ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
                    .build();

    /** A valid response has two bytes, and an agent may run thousands of checks against untrusted servers. */
    private static final int MAX_RESPONSE_BYTES = 1024;

    private static final int SERVING = 1;
    private static final int NOT_SERVING = 2;

    private final String target;
    private final String service;
    private final ChannelCredentials credentials;

    @GuardedBy("this")
    private @Nullable ManagedChannel channel;

    @GuardedBy("this")
    private boolean closed;

    private GrpcProbe(String target, String service, ChannelCredentials credentials) {
        this.target = target;
        this.service = service;
        this.credentials = credentials;
    }

    /**
     * Creates a probe that checks the server as a whole, without encryption.
     *
     * @param target {@code host:port}, or any other gRPC target
     */
    public static GrpcProbe of(String target) {
        return new GrpcProbe(target, "", InsecureChannelCredentials.create());
    }

    /** Returns a probe that checks only the named service of the server. */
    public GrpcProbe withService(String name) {
        return new GrpcProbe(target, name, credentials);
    }

    /** Sets the transport security. */
    public GrpcProbe withCredentials(ChannelCredentials others) {
        return new GrpcProbe(target, service, others);
    }

    @Override
    public ProbeResult check() {
        int status = ClientCalls.blockingUnaryCall(channel(), CHECK, CallOptions.DEFAULT, StringValue.of(service))
                .getValue();
        return switch (status) {
            case SERVING -> ProbeResult.passing("serving");
            case NOT_SERVING -> ProbeResult.failing("not serving");
            default -> ProbeResult.failing("unknown status " + status);
        };
    }

    private synchronized ManagedChannel channel() {
        if (closed) {
            throw new IllegalStateException("the probe is closed");
        }
        ManagedChannel current = channel;
        if (current == null) {
            current = Grpc.newChannelBuilder(target, credentials)
                    .maxInboundMessageSize(MAX_RESPONSE_BYTES)
                    .build();
            channel = current;
        }
        // Otherwise the probe could miss a server's return for up to two minutes.
        current.resetConnectBackoff();
        return current;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (channel != null) {
            channel.shutdownNow();
        }
    }

    @Override
    public String toString() {
        return "GrpcProbe of " + target + (service.isEmpty() ? "" : " for " + service);
    }
}
