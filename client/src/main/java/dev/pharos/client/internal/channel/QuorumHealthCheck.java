package dev.pharos.client.internal.channel;

import com.google.protobuf.ByteString;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A health check that only a member with a leader and a quorum passes: a linearizable read of the key {@code health}.
 * The key need not exist, and a missing permission counts as healthy.
 */
final class QuorumHealthCheck {
    private static final RangeRequest REQUEST = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("health"))
            .setCountOnly(true)
            .build();

    private QuorumHealthCheck() {}

    /** Sends the read. The future completes with the status of the call and never fails. */
    static CompletableFuture<Status> run(Channel channel, long timeoutNanos) {
        CompletableFuture<Status> result = new CompletableFuture<>();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS);
        ClientCall<RangeRequest, RangeResponse> call = channel.newCall(KVGrpc.getRangeMethod(), options);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        result.complete(status);
                    }
                },
                ClusterChannel.headers(ClusterChannel.NO_TOKEN, LeaderRequirement.REQUIRED));
        call.request(2);
        call.sendMessage(REQUEST);
        call.halfClose();
        return result;
    }

    static boolean isHealthy(Status result) {
        return switch (result.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNIMPLEMENTED -> false;
            default -> !EtcdError.NOT_SUPPORTED_FOR_LEARNER.message().equals(result.getDescription());
        };
    }
}
