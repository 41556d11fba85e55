package dev.pharos.server.network;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.pharos.kvstore.operations.ResponseMemoryBudget;
import dev.pharos.runtime.budget.FieldCount;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.GrpcRejection;
import io.grpc.ForwardingServerCall;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call whose requests and responses are limited. gRPC's callbacks run on the event loop; responses may come from any
 * thread.
 *
 * <p>Requests that are too long, have too many parts or can't be parsed are rejected with the codes and messages of
 * Go's gRPC server; gRPC Java would respond with {@code UNKNOWN}. The service sees a rejected call as a cancelled one.
 *
 * <p>Long unary responses are sent in chunks as fast as the client reads them, and the calls of a tenant with too many
 * unread responses are rejected. By itself, gRPC copies each response completely into native memory before it sends the
 * first byte, and keeps it until the client has read the last one.
 */
final class LimitedCall<Q, A> extends ForwardingServerCall<Q, A> {
    static final Marshaller<InputStream> UNPARSED = new Marshaller<>() {
        @Override
        public InputStream stream(InputStream message) {
            return message;
        }

        @Override
        public InputStream parse(InputStream message) {
            return message;
        }
    };

    /** The charge for the call itself limits the number of responses up to this size. */
    private static final int INCLUDED_BYTES = 512;

    private final ServerCall<Object, InputStream> call;
    private final MethodDescriptor<Q, A> descriptor;
    private final ResponseLimits limits;

    /** Null unless this is a unary call with an HTTP/2 stream of its own. */
    private final @Nullable Http2Call http2;

    private volatile @Nullable Account responseMemory;
    private volatile @Nullable ChunkedResponseWriter chunked;

    /** Nothing is sent after the end, because the event loop of the connection may have stopped. */
    private volatile boolean isEnded;

    private LimitedCall(
            ServerCall<Object, InputStream> call,
            MethodDescriptor<Q, A> descriptor,
            ResponseLimits limits,
            @Nullable Http2Call http2) {
        this.call = call;
        this.descriptor = descriptor;
        this.limits = limits;
        this.http2 = http2;
    }

    /**
     * Returns a service with its interceptors and its limits.
     *
     * @param isMultiplexed whether another stream carries the calls, and limits their responses
     */
    static ServerServiceDefinition limit(
            ServerServiceDefinition service, GrpcServerConfig grpc, int maxRequestBytes, boolean isMultiplexed) {
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
        ServerInterceptors.interceptForward(service, grpc.interceptors())
                .getMethods()
                .forEach(method -> methods.add(limit(method, grpc, maxRequestBytes, isMultiplexed)));
        // The reflection service needs the schema.
        ServiceDescriptor original = service.getServiceDescriptor();
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(original.getName()).setSchemaDescriptor(original.getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder limited = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(limited::addMethod);
        return limited.build();
    }

    private static <Q, A> ServerMethodDefinition<Object, InputStream> limit(
            ServerMethodDefinition<Q, A> method, GrpcServerConfig grpc, int maxRequestBytes, boolean isMultiplexed) {
        MethodDescriptor<Q, A> original = method.getMethodDescriptor();
        boolean sendsChunks = original.getType() == MethodType.UNARY && !isMultiplexed;
        RequestParser parser =
                new RequestParser(original.getRequestMarshaller(), maxRequestBytes, grpc.maxOperations());
        // For methods with a single response, gRPC sends nothing before the call is closed.
        MethodDescriptor<Object, InputStream> descriptor = original.toBuilder(parser, UNPARSED)
                .setType(sendsChunks ? MethodType.SERVER_STREAMING : original.getType())
                .build();
        return ServerMethodDefinition.create(descriptor, (call, headers) -> {
            LimitedCall<Q, A> limited =
                    new LimitedCall<>(call, original, grpc.responseLimits(), sendsChunks ? Http2Call.current() : null);
            return limited.new RequestListener(method.getServerCallHandler().startCall(limited, headers));
        });
    }

    static int length(InputStream response) {
        try {
            return response instanceof KnownLength ? response.available() : 0;
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    @Override
    // The methods that depend on the types of the messages are overridden below.
    @SuppressWarnings("unchecked")
    protected ServerCall<Q, A> delegate() {
        return (ServerCall<Q, A>) (ServerCall<?, ?>) call;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return descriptor;
    }

    @Override
    public void sendHeaders(Metadata headers) {
        if (!isEnded) {
            call.sendHeaders(headers);
        }
    }

    @Override
    public void sendMessage(A message) {
        if (isEnded) {
            discard(message);
            return;
        }
        InputStream response = descriptor.streamResponse(message);
        if (http2 == null || tryChargeWhole(length(response))) {
            call.sendMessage(response);
        } else {
            ChunkedResponseWriter writer =
                    new ChunkedResponseWriter(call, Http2Call.mayHaveEffect(descriptor), http2, response, limits);
            chunked = writer;
            writer.start();
        }
    }

    /** A range that is read while it is sent holds a snapshot of the store. */
    private static void discard(Object message) {
        try {
            if (message instanceof Closeable unsent) {
                unsent.close();
            }
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private boolean tryChargeWhole(int bytes) {
        Account account = responseMemory;
        if (account == null || bytes <= INCLUDED_BYTES) {
            return true;
        }
        if (bytes <= ResponseMemoryBudget.UNCOUNTED_BYTES) {
            account.charge(bytes);
            return true;
        }
        return bytes <= ChunkedResponseWriter.CHUNK_BYTES && account.tryCharge(bytes);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (isEnded) {
            return;
        }
        isEnded = true;
        if (chunked == null) {
            call.close(status, trailers);
        } else {
            chunked.close(status, trailers);
        }
    }

    private final class RequestListener extends Listener<Object> {
        private final Listener<Q> service;
        private boolean isRejected;

        RequestListener(Listener<Q> service) {
            this.service = service;
        }

        @Override
        // The parser returns either a rejection or a message of the service's type.
        @SuppressWarnings("unchecked")
        public void onMessage(Object message) {
            if (message instanceof Status rejection) {
                reject(rejection);
            } else if (!isRejected) {
                service.onMessage((Q) message);
            }
        }

        /** The service runs now. A write could no longer be rejected once its response exists. */
        @Override
        public void onHalfClose() {
            if (http2 != null && !isEnded) {
                responseMemory = http2.open(limits.responseMemory());
                if (responseMemory.isOverdrawn()) {
                    reject(EtcdError.TOO_MANY_REQUESTS.toStatus());
                }
            }
            if (!isRejected) {
                service.onHalfClose();
            }
        }

        private void reject(Status status) {
            isRejected = true;
            close(status, new Metadata());
        }

        @Override
        public void onReady() {
            if (chunked != null) {
                chunked.onReady();
            }
            service.onReady();
        }

        @Override
        public void onCancel() {
            release();
            service.onCancel();
        }

        @Override
        public void onComplete() {
            release();
            if (isRejected) {
                service.onCancel();
            } else {
                service.onComplete();
            }
        }

        private void release() {
            isEnded = true;
            if (chunked != null) {
                chunked.onEnd();
            }
            if (responseMemory != null) {
                responseMemory.close();
            }
        }
    }

    /** Returns a request, or in its place the status that rejects it. */
    private record RequestParser(Marshaller<?> original, int maxBytes, int maxOperations)
            implements Marshaller<Object> {
        @Override
        public InputStream stream(Object value) {
            throw new UnsupportedOperationException("a server does not send requests");
        }

        /** Checks the length of compressed messages. Other messages were checked before they arrived. */
        @Override
        public Object parse(InputStream stream) {
            try {
                if (stream instanceof KnownLength) {
                    return original.parse(counted(stream));
                }
                byte[] content = stream.readNBytes(maxBytes);
                long excess = stream.transferTo(OutputStream.nullOutputStream());
                return excess > 0
                        ? GrpcRejection.messageTooLarge(maxBytes + excess, maxBytes)
                        : original.parse(counted(new ByteArrayInputStream(content)));
            } catch (StatusRuntimeException rejected) {
                // Without a cause, the exception isn't a parse error but a response for the client.
                return rejected.getCause() == null ? rejected.getStatus() : unreadable(rejected);
            } catch (RuntimeException | IOException unreadable) {
                return unreadable(unreadable);
            }
        }

        /** Returns the same content after checking that it doesn't consist of too many parts. */
        private InputStream counted(InputStream stream) throws IOException {
            if (stream.available() <= FieldCount.UNCOUNTED_BYTES
                    || !(original instanceof PrototypeMarshaller<?> known
                            && known.getMessagePrototype() instanceof Message prototype)) {
                return stream;
            }
            InputStream content = stream.markSupported() ? stream : new ByteArrayInputStream(stream.readAllBytes());
            content.mark(Integer.MAX_VALUE);
            FieldCount.check(content, prototype.getDescriptorForType(), maxOperations);
            content.reset();
            return content;
        }

        private static Status unreadable(Exception unreadable) {
            Throwable cause = unreadable.getCause();
            Throwable informative = cause instanceof InvalidProtocolBufferException ? cause : unreadable;
            return GrpcRejection.malformedRequest(String.valueOf(informative.getMessage()));
        }
    }
}
