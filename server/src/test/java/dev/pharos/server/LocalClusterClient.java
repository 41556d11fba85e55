package dev.pharos.server;

import dev.pharos.kvstore.validation.TestRequests;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;

/** A gRPC client of a {@link LocalCluster} or of one of its members. */
public final class LocalClusterClient extends Connection {
    private static final int PUTS_PER_TXN = 100;
    private static final int TIMEOUT_SECONDS = 60;

    public LocalClusterClient(LocalCluster cluster) {
        this(cluster.endpoint());
    }

    public LocalClusterClient(LocalServer member) {
        this(member.endpoint());
    }

    private LocalClusterClient(String endpoint) {
        super(
                NettyChannelBuilder.forTarget(endpoint)
                        .usePlaintext()
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .build(),
                TIMEOUT_SECONDS);
    }

    public RangeResponse get(String key) {
        return kv().range(TestRequests.range(key));
    }

    public String value(String key) {
        return get(key).getKvs(0).getValue().toStringUtf8();
    }

    /** Puts many keys whose order is that of their numbers. */
    public void putMany(String prefix, int count, String value) {
        for (int from = 0; from < count; from += PUTS_PER_TXN) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = from; i < Math.min(count, from + PUTS_PER_TXN); i++) {
                txn.addSuccess(RequestOp.newBuilder().setRequestPut(TestRequests.put(key(prefix, i), value + i)));
            }
            kv().txn(txn.build());
        }
    }

    public static String key(String prefix, int number) {
        return prefix + "%06d".formatted(number);
    }

    /** Returns the status of the error that a call fails with. */
    public static String errorOf(Runnable call) {
        try {
            call.run();
        } catch (StatusRuntimeException failure) {
            return failure.getStatus().getCode() + " " + failure.getStatus().getDescription();
        }
        return "no error";
    }
}
