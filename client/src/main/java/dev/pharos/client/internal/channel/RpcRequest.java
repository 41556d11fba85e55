package dev.pharos.client.internal.channel;

import com.google.protobuf.MessageLite;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.internal.Multiplexing;
import dev.pharos.wire.internal.RetryPolicy;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A unary gRPC request, independent of the member that will serve it.
 *
 * @param timeout of the whole call, including connecting, logging in and retries; or {@link #UNLIMITED}
 * @param maxResponseBytes lowers the client's limit for this request
 */
public record RpcRequest<Q, A>(MethodDescriptor<Q, A> method, Q request, Duration timeout, int maxResponseBytes) {
    /** About a hundred years. */
    public static final Duration UNLIMITED = Duration.ofDays(100 * 365);

    private static final int MAX_MULTIPLEXED_PAIRS = 64;

    public static <Q, A> RpcRequest<Q, A> of(MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        return new RpcRequest<>(method, request, timeout, Integer.MAX_VALUE);
    }

    public RpcRequest<Q, A> withMaxResponseBytes(int bytes) {
        return new RpcRequest<>(method, request, timeout, bytes);
    }

    /** Returns whether a call has failed because its response exceeded a limit of the client. */
    public static boolean isResponseTooLarge(@Nullable Throwable failure) {
        return failure instanceof CallFailedException call
                && call.description().startsWith(FailureKind.RESPONSE_TOO_LARGE);
    }

    /** Returns the properties of the method. */
    Rpc rpc() {
        return Rpc.of(method);
    }

    RetryPolicy retryPolicy() {
        return rpc().retryPolicy(request);
    }

    /** Returns whether the request is short, and its response probably too, so that it can share a stream. */
    boolean canBeMultiplexed() {
        boolean mayBeLong = request instanceof RangeRequest range
                && !range.getRangeEnd().isEmpty()
                && !range.getCountOnly()
                && (range.getLimit() <= 0 || range.getLimit() > MAX_MULTIPLEXED_PAIRS);
        return !mayBeLong
                && rpc().has(Rpc.Trait.MULTIPLEXED)
                && ((MessageLite) request).getSerializedSize() <= Multiplexing.BATCH_BYTES;
    }
}
