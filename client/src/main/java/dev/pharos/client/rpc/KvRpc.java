package dev.pharos.client.rpc;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.client.internal.channel.RequestStream;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.client.internal.channel.StreamListener;
import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.Internal;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.CompactionResponse;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeStreamResponse;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The gRPC methods of etcd's KV service. Reads are retried on other members. A write is never retried if it may have
 * been applied.
 */
public final class KvRpc {
    /**
     * Responses are nested as deeply as the transactions that servers accept: 128 levels of two messages each by
     * default. Protobuf's default limit is 100 messages, which would make a committed transaction look like a failure.
     */
    private static final int MAX_NESTED_MESSAGES = 1000;

    private static final MethodDescriptor<TxnRequest, TxnResponse> TXN = KVGrpc.getTxnMethod().toBuilder(
                    KVGrpc.getTxnMethod().getRequestMarshaller(),
                    ProtoUtils.marshallerWithRecursionLimit(TxnResponse.getDefaultInstance(), MAX_NESTED_MESSAGES))
            .build();

    private final ClusterChannel channel;

    /** @hidden */
    @Internal
    public KvRpc(ClusterChannel channel) {
        this.channel = channel;
    }

    /** Returns the endpoints that the client knows. */
    public List<Endpoint> endpoints() {
        return channel.endpoints();
    }

    public CompletableFuture<RangeResponse> range(RangeRequest request, Duration timeout) {
        return range(request, timeout, Integer.MAX_VALUE);
    }

    /**
     * Reads a range, and fails without receiving a response that exceeds a limit.
     *
     * @hidden
     */
    @Internal
    public CompletableFuture<RangeResponse> range(RangeRequest request, Duration timeout, int maxResponseBytes) {
        Function<RangeRequest, CompletableFuture<RangeResponse>> send = read -> channel.call(
                RpcRequest.of(KVGrpc.getRangeMethod(), read, timeout).withMaxResponseBytes(maxResponseBytes));
        return needsFloor(request)
                ? channel.readFloor()
                        .read(
                                () -> send.apply(request),
                                () -> send.apply(linearizable(request)),
                                RangeResponse::getHeader)
                : send.apply(request);
    }

    private boolean needsFloor(RangeRequest request) {
        return request.getSerializable() && channel.readFloor().applies();
    }

    private static RangeRequest linearizable(RangeRequest request) {
        return request.toBuilder().setSerializable(false).build();
    }

    /** A stream cannot be read again, so it is always linearizable under a lock. */
    private RangeRequest forStream(RangeRequest request) {
        return needsFloor(request) ? linearizable(request) : request;
    }

    /** Streams a range in several messages. Supported by etcd since 3.7 and by Pharos. */
    public ResponseStream<RangeStreamResponse> rangeStream(RangeRequest request) {
        return new ResponseStream<>(
                channel, KVGrpc.getRangeStreamMethod(), forStream(request), LeaderRequirement.NOT_REQUIRED);
    }

    /**
     * Streams a range to a listener. Call {@link RequestStream#request} to receive messages.
     *
     * @hidden
     */
    @Internal
    public RequestStream<RangeRequest> rangeStream(RangeRequest request, StreamListener<RangeStreamResponse> listener) {
        RequestStream<RangeRequest> stream =
                channel.open(KVGrpc.getRangeStreamMethod(), listener, LeaderRequirement.NOT_REQUIRED);
        stream.send(forStream(request));
        stream.halfClose();
        return stream;
    }

    public CompletableFuture<PutResponse> put(PutRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(KVGrpc.getPutMethod(), request, timeout));
    }

    public CompletableFuture<DeleteRangeResponse> delete(DeleteRangeRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(KVGrpc.getDeleteRangeMethod(), request, timeout));
    }

    public CompletableFuture<TxnResponse> txn(TxnRequest request, Duration timeout) {
        return isSerializable(request.getSuccessList())
                        && isSerializable(request.getFailureList())
                        && channel.readFloor().applies()
                ? channel.readFloor()
                        .read(
                                () -> send(request, timeout),
                                () -> sendLinearizable(request, timeout),
                                TxnResponse::getHeader)
                : send(request, timeout);
    }

    private CompletableFuture<TxnResponse> send(TxnRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(TXN, request, timeout));
    }

    private static boolean isSerializable(List<RequestOp> branch) {
        for (RequestOp operation : branch) {
            if (!operation.getRequestRange().getSerializable()) {
                return false;
            }
        }
        return true;
    }

    /** One operation that is not a serializable read makes the whole transaction linearizable. */
    private CompletableFuture<TxnResponse> sendLinearizable(TxnRequest request, Duration timeout) {
        TxnRequest.Builder txn = request.toBuilder();
        if (txn.getSuccessCount() > 0) {
            txn.getSuccessBuilder(0).getRequestRangeBuilder().setSerializable(false);
            return send(txn.build(), timeout);
        }
        if (txn.getCompareCount() > 0) {
            txn.addSuccessBuilder()
                    .getRequestRangeBuilder()
                    .setKey(txn.getCompare(0).getKey())
                    .setCountOnly(true);
        } else {
            txn.addSuccessBuilder().setRequestTxn(TxnRequest.getDefaultInstance());
        }
        return Futures.map(
                send(txn.build(), timeout),
                response -> response.getSucceeded()
                        ? response.toBuilder().clearResponses().build()
                        : response);
    }

    public CompletableFuture<CompactionResponse> compact(CompactionRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(KVGrpc.getCompactMethod(), request, timeout));
    }
}
