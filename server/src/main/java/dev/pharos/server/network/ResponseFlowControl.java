package dev.pharos.server.network;

import dev.pharos.kvstore.operations.ResponseMemoryBudget;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget.Account;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Adds flow control to the responses of unary calls: long responses are sent in chunks as fast as the client reads
 * them, and the calls of a tenant with too many unread responses are rejected. Without it, gRPC copies each response
 * completely into native memory before it sends the first byte, and keeps it until the client has read the last one.
 */
final class ResponseFlowControl {
    private static final Marshaller<InputStream> STREAM_MARSHALLER = new Marshaller<>() {
        @Override
        public InputStream stream(InputStream response) {
            return response;
        }

        @Override
        public InputStream parse(InputStream stream) {
            throw new UnsupportedOperationException("a server does not parse its responses");
        }
    };

    /** The charge for the call itself limits the number of responses up to this size. */
    private static final int INCLUDED_BYTES = 512;

    private final ResponseLimits limits;

    ResponseFlowControl(ResponseLimits limits) {
        this.limits = limits;
    }

    ServerServiceDefinition of(ServerServiceDefinition service) {
        return GrpcRequestValidator.rebuilt(
                service,
                service.getMethods().stream()
                        .<ServerMethodDefinition<?, ?>>map(
                                method -> method.getMethodDescriptor().getType() == MethodType.UNARY
                                        ? withFlowControl(method)
                                        : method)
                        .toList());
    }

    private <Q, A> ServerMethodDefinition<Q, InputStream> withFlowControl(ServerMethodDefinition<Q, A> method) {
        MethodDescriptor<Q, A> original = method.getMethodDescriptor();
        // For methods with a single response, gRPC sends nothing before the call is closed.
        MethodDescriptor<Q, InputStream> streaming = original.toBuilder(
                        original.getRequestMarshaller(), STREAM_MARSHALLER)
                .setType(MethodType.SERVER_STREAMING)
                .build();
        ServerCallHandler<Q, A> handler = method.getServerCallHandler();
        return ServerMethodDefinition.create(streaming, (call, headers) -> {
            Call<Q, A> withFlowControl = new Call<>(call, original, Http2Call.current());
            return new Listener<>(withFlowControl, handler.startCall(withFlowControl, headers));
        });
    }

    static int length(InputStream response) {
        try {
            return response instanceof KnownLength ? response.available() : 0;
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    /** A call as its service sees it. gRPC's callbacks run on the event loop; responses may come from any thread. */
    private final class Call<Q, A> extends ForwardingServerCall<Q, A> {
        private final ServerCall<Q, InputStream> call;
        private final MethodDescriptor<Q, A> descriptor;
        private final @Nullable Http2Call http2;

        /** For the response. Null until the request is complete, and for calls that didn't come over a network. */
        private volatile @Nullable Account memory;

        private volatile boolean isClosed;
        private volatile @Nullable ChunkedResponseWriter chunked;

        /** @param http2 null if the call didn't come over a network */
        Call(ServerCall<Q, InputStream> call, MethodDescriptor<Q, A> descriptor, @Nullable Http2Call http2) {
            this.call = call;
            this.descriptor = descriptor;
            this.http2 = http2;
        }

        @Override
        // Only the descriptor of a call, overridden below, depends on the type of the responses.
        @SuppressWarnings("unchecked")
        protected ServerCall<Q, A> delegate() {
            return (ServerCall<Q, A>) (ServerCall<?, ?>) call;
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return descriptor;
        }

        /** Returns whether the service may run. A write can no longer be rejected once its response exists. */
        boolean admit() {
            if (http2 == null || isClosed) {
                return true;
            }
            Account account = http2.open(limits.responseMemory());
            memory = account;
            return !account.isOverdrawn();
        }

        @Override
        public void sendMessage(A message) {
            InputStream response = descriptor.streamResponse(message);
            int bytes = length(response);
            Account account = memory;
            if (account != null && http2 != null && bytes > INCLUDED_BYTES) {
                if (bytes <= ResponseMemoryBudget.UNCOUNTED_BYTES) {
                    account.charge(bytes);
                } else if (bytes > ResponseChunkReader.CHUNK_BYTES || !account.tryCharge(bytes)) {
                    ChunkedResponseWriter writer =
                            new ChunkedResponseWriter(call, http2, new ResponseChunkReader(response, bytes), limits);
                    chunked = writer;
                    writer.start();
                    return;
                }
            }
            call.sendMessage(response);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            isClosed = true;
            ChunkedResponseWriter writer = chunked;
            if (writer == null) {
                call.close(status, trailers);
            } else {
                writer.close(status, trailers);
            }
        }

        void onReady() {
            ChunkedResponseWriter writer = chunked;
            if (writer != null) {
                writer.onReady();
            }
        }

        void onEnd() {
            ChunkedResponseWriter writer = chunked;
            if (writer != null) {
                writer.onEnd();
            }
            Account account = memory;
            if (account != null) {
                account.close();
            }
        }
    }

    private static final class Listener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final Call<Q, ?> call;

        Listener(Call<Q, ?> call, ServerCall.Listener<Q> service) {
            super(service);
            this.call = call;
        }

        @Override
        public void onHalfClose() {
            if (call.admit()) {
                super.onHalfClose();
            } else {
                call.close(EtcdError.TOO_MANY_REQUESTS.toStatus(), new Metadata());
            }
        }

        @Override
        public void onReady() {
            call.onReady();
            super.onReady();
        }

        @Override
        public void onCancel() {
            call.onEnd();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            call.onEnd();
            super.onComplete();
        }
    }
}
