package dev.pharos.client.internal.channel;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.ClientStreamTracer.StreamInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;

/** A gRPC stream tracer that records whether a request was sent. gRPC calls it on its own threads. */
final class SendTracer extends ClientStreamTracer.Factory {
    private volatile boolean streamCreated;
    private volatile boolean headersSent;

    @Override
    public ClientStreamTracer newClientStreamTracer(StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void streamCreated(Attributes transport, Metadata sent) {
                streamCreated = true;
            }

            @Override
            public void outboundHeaders() {
                headersSent = true;
            }
        };
    }

    /**
     * Whether the request may have reached a server, or may still do so. If the client ends the call, or gives up the
     * connection after a keepalive timeout, Netty still sends what is in its buffer.
     */
    boolean mayHaveArrived(Status status) {
        return isConnectionUnusable(status) ? headersSent : streamCreated;
    }

    /** Whether the socket is closed, or the server has announced that it ignores new streams. */
    private static boolean isConnectionUnusable(Status status) {
        String description = String.valueOf(status.getDescription());
        return status.getCode() == Status.Code.UNAVAILABLE
                && (status.getCause() instanceof IOException
                        || description.startsWith("Network closed")
                        || description.contains("GOAWAY"));
    }
}
