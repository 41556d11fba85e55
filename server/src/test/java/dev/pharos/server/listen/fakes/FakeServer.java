package dev.pharos.server.listen.fakes;

import com.google.protobuf.ByteString;
import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.server.network.GrpcServerConfig;
import dev.pharos.server.network.ResponseLimits;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyChannelBuilder;
import java.util.List;

/** The KV, watch and lease services of a server without a real store. */
public final class FakeServer {
    public static final int MAX_MESSAGE_BYTES = 2 * 1024 * 1024;

    public final FakeKv kv = new FakeKv();
    public final FakeWatch watch = new FakeWatch(kv);
    public final FakeLease lease = new FakeLease();

    public GrpcServerConfig grpc() {
        return grpc(List.of());
    }

    public GrpcServerConfig grpc(List<ServerInterceptor> interceptors) {
        return new GrpcServerConfig(
                List.of(kv.bindService(), watch.bindService(), lease.bindService()),
                interceptors,
                List.of(),
                responseLimits(FairExecutor.direct()),
                Integer.MAX_VALUE);
    }

    public static ResponseLimits responseLimits(FairExecutor worker) {
        return new ResponseLimits(worker, new FairBudget(64 << 20), new FairBudget(64 << 20));
    }

    public static ManagedChannel dial(int port) {
        return NettyChannelBuilder.forAddress("127.0.0.1", port)
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    public static KVGrpc.KVBlockingStub kv(ManagedChannel channel) {
        return KVGrpc.newBlockingStub(channel);
    }

    public static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
