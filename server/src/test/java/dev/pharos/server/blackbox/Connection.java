package dev.pharos.server.blackbox;

import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.MaintenanceGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.util.concurrent.TimeUnit;

/** A gRPC connection to one server, with a stub for each of its services. */
public class Connection implements AutoCloseable {
    private static final int DEADLINE_SECONDS = 30;
    private static final int LARGEST_ANSWER_BYTES = 64 << 20;

    private final ManagedChannel channel;
    private final int deadlineSeconds;

    private Connection(ManagedChannel channel) {
        this(channel, DEADLINE_SECONDS);
    }

    protected Connection(ManagedChannel channel, int deadlineSeconds) {
        this.deadlineSeconds = deadlineSeconds;
        this.channel = channel;
    }

    /**
     * Creates a connection. The first call establishes it.
     *
     * @param endpoint the address as {@code host:port}
     */
    public static Connection to(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        return new Connection(NettyChannelBuilder.forAddress(
                        endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1)))
                .usePlaintext()
                .maxInboundMessageSize(LARGEST_ANSWER_BYTES)
                .build());
    }

    /** Creates a connection with TLS. */
    public static Connection to(String endpoint, SslContext tls) {
        return new Connection(NettyChannelBuilder.forTarget("dns:///" + endpoint)
                .sslContext(tls)
                .maxInboundMessageSize(LARGEST_ANSWER_BYTES)
                .build());
    }

    public ManagedChannel channel() {
        return channel;
    }

    public KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(deadlineSeconds, TimeUnit.SECONDS);
    }

    public LeaseGrpc.LeaseBlockingStub lease() {
        return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(deadlineSeconds, TimeUnit.SECONDS);
    }

    public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(deadlineSeconds, TimeUnit.SECONDS);
    }

    public ClusterGrpc.ClusterBlockingStub cluster() {
        return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(deadlineSeconds, TimeUnit.SECONDS);
    }

    public AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(channel).withDeadlineAfter(deadlineSeconds, TimeUnit.SECONDS);
    }

    /** Returns a stub without a deadline, because a watch stream lasts until it is closed. */
    public WatchGrpc.WatchStub watch() {
        return WatchGrpc.newStub(channel);
    }

    /** Returns a stub without a deadline, for keep-alive streams. */
    public LeaseGrpc.LeaseStub leaseStreams() {
        return LeaseGrpc.newStub(channel);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        try {
            channel.awaitTermination(DEADLINE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }
}
