package dev.pharos.client.internal.channel;

import dev.pharos.wire.internal.RetryPolicy;
import io.grpc.MethodDescriptor;
import java.time.Duration;

/**
 * A unary gRPC request, independent of the member that will answer it.
 *
 * @param retryPolicy when the request may be repeated after a failure
 * @param timeout of the whole call, including connecting, logging in and retries; or {@link #UNLIMITED}
 */
public record RpcRequest<Q, A>(MethodDescriptor<Q, A> method, Q request, RetryPolicy retryPolicy, Duration timeout) {
    /** About a hundred years. */
    public static final Duration UNLIMITED = Duration.ofDays(100 * 365);

    /** Creates a request that may be repeated even if it may have been applied. */
    public static <Q, A> RpcRequest<Q, A> idempotent(MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        return new RpcRequest<>(method, request, RetryPolicy.REPEATABLE, timeout);
    }

    /** Creates a request that is never repeated once it may have been applied. */
    public static <Q, A> RpcRequest<Q, A> nonIdempotent(MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        return new RpcRequest<>(method, request, RetryPolicy.ONCE, timeout);
    }
}
