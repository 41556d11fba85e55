package dev.pharos.wire.internal;

import io.grpc.Status;

/**
 * The statuses of calls that an etcd server rejects before they reach a service. The texts are those of Go's gRPC
 * library.
 */
public final class GrpcRejection {
    private GrpcRejection() {}

    public static Status messageTooLarge(long messageBytes, long limitBytes) {
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "grpc: received message larger than max (" + messageBytes + " vs. " + limitBytes + ")");
    }

    public static Status unknownService(String service) {
        return Status.UNIMPLEMENTED.withDescription("unknown service " + service);
    }

    public static Status unknownMethod(String method, String service) {
        return Status.UNIMPLEMENTED.withDescription("unknown method " + method + " for service " + service);
    }

    public static Status malformedRequest(String fault) {
        return Status.INTERNAL.withDescription("grpc: error unmarshalling request: " + fault);
    }
}
