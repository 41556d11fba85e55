package dev.pharos.server.network;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.pharos.runtime.budget.FieldCount;
import dev.pharos.wire.internal.GrpcRejection;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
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
 * Rejects requests that are too long, have too many parts or can't be parsed, with the codes and messages of Go's gRPC
 * server; gRPC Java would respond with {@code UNKNOWN}. Responses to calls that have already ended are dropped, because
 * the event loop of the connection may have stopped.
 */
final class GrpcRequestValidator {
    private GrpcRequestValidator() {}

    /** The reason for rejecting a request. Passed on in place of the message, so that the service never sees it. */
    private record Rejected(Status status) {}

    /** The limits for a request. */
    private record Bounds(int maxBytes, int maxOperations) {}

    static ServerServiceDefinition of(ServerServiceDefinition service, GrpcServerConfig grpc, int maxBytes) {
        ServerServiceDefinition intercepted = ServerInterceptors.interceptForward(service, grpc.interceptors());
        Bounds bounds = new Bounds(maxBytes, grpc.maxOperations());
        List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
        for (ServerMethodDefinition<?, ?> method : intercepted.getMethods()) {
            methods.add(check(method, bounds));
        }
        return rebuilt(service, methods);
    }

    /** Creates the same service with other method definitions. */
    static ServerServiceDefinition rebuilt(
            ServerServiceDefinition service, List<ServerMethodDefinition<?, ?>> methods) {
        // The reflection service needs the schema.
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(
                        service.getServiceDescriptor().getName())
                .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder rebuilt = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(rebuilt::addMethod);
        return rebuilt.build();
    }

    private static <Q, A> ServerMethodDefinition<Object, A> check(ServerMethodDefinition<Q, A> method, Bounds bounds) {
        MethodDescriptor<Q, A> original = method.getMethodDescriptor();
        MethodDescriptor<Object, A> descriptor = original.toBuilder(
                        new CheckingMarshaller<>(original.getRequestMarshaller(), bounds),
                        original.getResponseMarshaller())
                .build();
        ServerCallHandler<Q, A> handler = method.getServerCallHandler();
        return ServerMethodDefinition.create(descriptor, (call, headers) -> {
            OriginalCall<Q, A> originalCall = new OriginalCall<>(call, original);

            return new CheckingListener<>(originalCall, handler.startCall(originalCall, headers));
        });
    }

    private static final class CheckingMarshaller<Q> implements MethodDescriptor.Marshaller<Object> {
        private final MethodDescriptor.Marshaller<Q> original;
        private final Bounds bounds;

        /** Null if its fields are unknown. */
        private final @Nullable Descriptor type;

        CheckingMarshaller(MethodDescriptor.Marshaller<Q> original, Bounds bounds) {
            this.original = original;
            this.bounds = bounds;
            this.type = original instanceof PrototypeMarshaller<Q> known
                            && known.getMessagePrototype() instanceof Message prototype
                    ? prototype.getDescriptorForType()
                    : null;
        }

        @Override
        public InputStream stream(Object value) {
            throw new UnsupportedOperationException("a server does not send requests");
        }

        /** Checks the length of compressed messages. Other messages were checked before they arrived. */
        @Override
        public Object parse(InputStream stream) {
            int bytes = bounds.maxBytes();
            try {
                if (stream instanceof KnownLength) {
                    return original.parse(counted(stream));
                }
                byte[] content = stream.readNBytes(bytes);
                long excess = stream.transferTo(OutputStream.nullOutputStream());
                return excess > 0
                        ? tooLarge((int) (bytes + excess))
                        : original.parse(counted(new ByteArrayInputStream(content)));
            } catch (StatusRuntimeException rejected) {
                // Without a cause, the exception isn't a parse error but a response for the client.
                return new Rejected(rejected.getCause() == null ? rejected.getStatus() : unreadable(rejected));
            } catch (RuntimeException | IOException unreadable) {
                return new Rejected(unreadable(unreadable));
            }
        }

        /** Returns the same content after checking that it doesn't consist of too many parts. */
        private InputStream counted(InputStream stream) throws IOException {
            if (type == null || stream.available() <= FieldCount.UNCOUNTED_BYTES) {
                return stream;
            }
            InputStream content = stream.markSupported() ? stream : new ByteArrayInputStream(stream.readAllBytes());
            content.mark(Integer.MAX_VALUE);
            FieldCount.check(content, type, bounds.maxOperations());
            content.reset();
            return content;
        }

        private Rejected tooLarge(int length) {
            return new Rejected(GrpcRejection.messageTooLarge(length, bounds.maxBytes()));
        }

        private static Status unreadable(Exception unreadable) {
            Throwable cause = unreadable.getCause();
            Throwable informative = cause instanceof InvalidProtocolBufferException ? cause : unreadable;
            return GrpcRejection.malformedRequest(String.valueOf(informative.getMessage()));
        }
    }

    /** The call as the service sees it. After it was rejected or has ended, nothing more is sent. */
    private static final class OriginalCall<Q, A> extends ForwardingServerCall<Q, A> {
        private final ServerCall<Object, A> call;
        private final MethodDescriptor<Q, A> descriptor;

        /** Written by gRPC's callbacks, read by the thread on which the service responds. */
        private volatile boolean rejected;

        /** Written and read like the above. */
        private volatile boolean ended;

        OriginalCall(ServerCall<Object, A> call, MethodDescriptor<Q, A> descriptor) {
            this.call = call;
            this.descriptor = descriptor;
        }

        @Override
        // Nothing in a call but its descriptor, overridden below, depends on the type of the requests.
        @SuppressWarnings("unchecked")
        protected ServerCall<Q, A> delegate() {
            return (ServerCall<Q, A>) call;
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return descriptor;
        }

        void reject(Rejected rejection) {
            if (!rejected) {
                rejected = true;
                call.close(rejection.status(), new Metadata());
            }
        }

        private boolean isOpen() {
            return !rejected && !ended;
        }

        @Override
        public void sendHeaders(Metadata headers) {
            if (isOpen()) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public void sendMessage(A message) {
            if (isOpen()) {
                super.sendMessage(message);
            } else if (message instanceof Closeable closeable) {
                // Nothing else closes it, and a range that is read while it is sent holds a snapshot of the store.
                close(closeable);
            }
        }

        private static void close(Closeable closeable) {
            try {
                closeable.close();
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (isOpen()) {
                super.close(status, trailers);
            }
        }
    }

    /** Shows a rejected request to the service as a cancelled call. */
    private static final class CheckingListener<Q> extends ForwardingServerCallListener<Object> {
        private final OriginalCall<Q, ?> call;
        private final ServerCall.Listener<Q> service;

        CheckingListener(OriginalCall<Q, ?> call, ServerCall.Listener<Q> service) {
            this.call = call;
            this.service = service;
        }

        @Override
        // Nothing in a listener but onMessage, overridden below, depends on the type of the requests.
        @SuppressWarnings("unchecked")
        protected ServerCall.Listener<Object> delegate() {
            return (ServerCall.Listener<Object>) service;
        }

        @Override
        // The marshaller makes either a rejection or a message of the service's type.
        @SuppressWarnings("unchecked")
        public void onMessage(Object message) {
            if (message instanceof Rejected rejection) {
                call.reject(rejection);
            } else if (!call.rejected) {
                service.onMessage((Q) message);
            }
        }

        @Override
        public void onHalfClose() {
            if (!call.rejected) {
                service.onHalfClose();
            }
        }

        @Override
        public void onCancel() {
            call.ended = true;
            service.onCancel();
        }

        @Override
        public void onComplete() {
            if (call.rejected) {
                service.onCancel();
            } else {
                service.onComplete();
            }
        }
    }
}
