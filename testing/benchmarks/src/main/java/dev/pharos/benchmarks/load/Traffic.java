package dev.pharos.benchmarks.load;

import io.grpc.MethodDescriptor;
import java.util.function.LongFunction;

/**
 * The requests of a load: a method, and a function that creates the request with a given number. It is called on the
 * event loop.
 */
public record Traffic(MethodDescriptor<byte[], byte[]> method, LongFunction<byte[]> requests) {
    /** Sends the same request each time. */
    public static Traffic of(MethodDescriptor<?, ?> method, byte[] request) {
        return new Traffic(RawMethods.of(method), number -> request);
    }

    public static Traffic of(MethodDescriptor<?, ?> method, LongFunction<byte[]> requests) {
        return new Traffic(RawMethods.of(method), requests);
    }
}
