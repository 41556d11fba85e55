package dev.pharos.client.internal.channel;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.nio.channels.ClosedChannelException;
import java.util.List;

/**
 * Reports broken connections and streams as {@code UNAVAILABLE}, the code on which retries and failover depend. gRPC
 * also uses other codes for them, which would look like the client's own cancellation or like a member's rejection,
 * although the request may have been applied.
 */
final class TransportFailureInterceptor implements ClientInterceptor {
    /**
     * How gRPC describes a call that the server ended with an HTTP/2 error, from which it derives the code. etcd's
     * proxy passes on the last text.
     */
    private static final List<String> HTTP2_ABORTS = List.of(
            "RST_STREAM closed stream",
            "Connection closed after GOAWAY",
            "Abrupt GOAWAY",
            "stream terminated by RST_STREAM");

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                super.onClose(translate(status), trailers);
                            }
                        },
                        headers);
            }
        };
    }

    static Status translate(Status status) {
        return !status.isOk() && isBroken(status)
                ? Status.UNAVAILABLE.withDescription(status.getDescription()).withCause(status.getCause())
                : status;
    }

    private static boolean isBroken(Status status) {
        if (status.getCode() == Status.Code.UNKNOWN && status.getCause() instanceof ClosedChannelException) {
            // The connection ended while something was waiting to be written.
            return true;
        }
        String description = status.getDescription();
        return description != null && HTTP2_ABORTS.stream().anyMatch(description::startsWith);
    }
}
