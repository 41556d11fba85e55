package dev.pharos.server.api.gateway;

import io.grpc.Metadata;

/** Limits the memory for responses that are built completely before they are sent as JSON. Thread-safe. */
@FunctionalInterface
public interface ResponseMemoryLimiter {
    /**
     * Reserves memory before a response is built.
     *
     * @param headers the headers of the call, which identify the tenant to charge
     * @param bytes length of the response in protobuf
     * @return releases the memory, when the response is sent or dropped; may run more than once
     * @throws io.grpc.StatusRuntimeException if there is not enough memory
     */
    Runnable reserve(Metadata headers, long bytes);
}
