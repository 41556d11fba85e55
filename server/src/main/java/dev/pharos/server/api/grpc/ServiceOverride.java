package dev.pharos.server.api.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import java.util.LinkedHashMap;
import java.util.Map;

/** Replaces the handlers and marshallers of some methods of a generated gRPC service. */
final class ServiceOverride {
    private final ServerServiceDefinition original;
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new LinkedHashMap<>();

    ServiceOverride(ServerServiceDefinition original) {
        this.original = original;
        original.getMethods()
                .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
    }

    <Q, A> ServiceOverride replace(MethodDescriptor<Q, A> method, ServerCallHandler<Q, A> handler) {
        methods.put(method.getFullMethodName(), ServerMethodDefinition.create(method, handler));
        return this;
    }

    /** Builds the service with its original schema, which gRPC reflection needs. */
    ServerServiceDefinition build() {
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(
                        original.getServiceDescriptor().getName())
                .setSchemaDescriptor(original.getServiceDescriptor().getSchemaDescriptor());
        methods.values().forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(descriptor.build());
        methods.values().forEach(service::addMethod);
        return service.build();
    }
}
