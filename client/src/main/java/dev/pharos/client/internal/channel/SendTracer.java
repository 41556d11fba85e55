package dev.pharos.client.internal.channel;

import io.grpc.Attributes;
import io.grpc.ClientStreamTracer;
import io.grpc.ClientStreamTracer.StreamInfo;
import io.grpc.Metadata;
import io.grpc.Status;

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
     * Whether the request may have reached a server. If the connection breaks, gRPC never sends what it hasn't written
     * by then. If the client itself cancels the call, the request may already be on its way.
     */
    boolean mayHaveArrived(Status status) {
        return status.getCode() == Status.Code.UNAVAILABLE ? headersSent : streamCreated;
    }
}
