package dev.pharos.server.chaos;

import dev.pharos.server.blackbox.Connection;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc.KVFutureStub;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc.LeaseStub;
import io.grpc.netty.NettyChannelBuilder;
import java.util.concurrent.TimeUnit;

/** A gRPC connection that never retries a call. */
final class PlainGrpcConnection extends Connection {
    private static final int TIMEOUT_SECONDS = 60;
    private static final int LARGEST_ANSWER = 256 << 20;

    private final int timeoutSeconds;

    PlainGrpcConnection(int port) {
        this(port, TIMEOUT_SECONDS);
    }

    /**
     * Creates a connection. The first call establishes it.
     *
     * @param timeoutSeconds the deadline of all calls except watches
     */
    PlainGrpcConnection(int port, int timeoutSeconds) {
        super(
                NettyChannelBuilder.forAddress("127.0.0.1", port)
                        .usePlaintext()
                        .disableRetry()
                        .maxInboundMessageSize(LARGEST_ANSWER)
                        .build(),
                timeoutSeconds);
        this.timeoutSeconds = timeoutSeconds;
    }

    /** Resets the reconnect backoff, so that the next call connects immediately. */
    PlainGrpcConnection awake() {
        channel().resetConnectBackoff();
        return this;
    }

    KVFutureStub kvLater() {
        return KVGrpc.newFutureStub(channel()).withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS);
    }

    LeaseStub renewals() {
        return LeaseGrpc.newStub(channel()).withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS);
    }

    /** Does not wait until the channel has terminated, so that the timing of a fault stays as planned. */
    @Override
    public void close() {
        channel().shutdownNow();
    }
}
