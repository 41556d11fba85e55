package dev.pharos.server.network;

import dev.pharos.wire.internal.GrpcRefusal;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Refuses calls of unknown services and methods with the error messages of Go's gRPC server. Thread-safe. */
final class UnknownMethodRegistry extends HandlerRegistry {
    private static final MethodDescriptor.Marshaller<byte[]> EMPTY = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            return new byte[0];
        }
    };

    private final Set<String> services;

    UnknownMethodRegistry(GrpcServerConfig grpc) {
        services = grpc.services().stream()
                .map((ServerServiceDefinition service) ->
                        service.getServiceDescriptor().getName())
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String fullName, @Nullable String authority) {
        Status refusal = refusalOf(fullName);
        MethodDescriptor<byte[], byte[]> method = MethodDescriptor.newBuilder(EMPTY, EMPTY)
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .setFullMethodName(fullName)
                .build();
        ServerCallHandler<byte[], byte[]> handler = (call, headers) -> {
            call.close(refusal, new Metadata());
            return new ServerCall.Listener<>() {};
        };
        return ServerMethodDefinition.create(method, handler);
    }

    private Status refusalOf(String fullName) {
        int slash = fullName.lastIndexOf('/');
        if (slash < 0) {
            return Status.UNIMPLEMENTED.withDescription("malformed method name: \"/" + fullName + "\"");
        }
        String service = fullName.substring(0, slash);
        return services.contains(service)
                ? GrpcRefusal.unknownMethod(fullName.substring(slash + 1), service)
                : GrpcRefusal.unknownService(service);
    }
}
