package dev.pharos.server.api.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.kvstore.operations.ResponseMemoryBudget.MemoryReservation;
import dev.pharos.kvstore.validation.TxnValidator;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.CompactionResponse;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.InputStream;

/** The gRPC service {@code etcdserverpb.KV}. */
public final class KvService extends KVGrpc.KVImplBase {
    private static final MethodDescriptor<RangeRequest, EncodedMessage> RANGE =
            EncodedMessageMarshaller.withEncodedResponse(KVGrpc.getRangeMethod());
    private static final MethodDescriptor<RangeRequest, EncodedMessage> RANGE_STREAM =
            EncodedMessageMarshaller.withEncodedResponse(KVGrpc.getRangeStreamMethod());
    private static final MethodDescriptor<TxnRequest, TxnResponse> TXN =
            EncodedMessageMarshaller.withChunkedResponse(KVGrpc.getTxnMethod().toBuilder(
                            new NestedTxnMarshaller(), KVGrpc.getTxnMethod().getResponseMarshaller())
                    .build());
    private static final MethodDescriptor<DeleteRangeRequest, DeleteRangeResponse> DELETE_RANGE =
            EncodedMessageMarshaller.withChunkedResponse(KVGrpc.getDeleteRangeMethod());

    private final KvOperations kv;
    private final RangeCallHandler ranges;

    public KvService(KvOperations kv, RangeCallHandler ranges) {
        this.kv = kv;
        this.ranges = ranges;
    }

    /**
     * Range responses contain the pairs as they are stored, and transactions may be nested deeper than other messages.
     */
    public ServerServiceDefinition definition() {
        return new ServiceOverride(super.bindService())
                .replace(RANGE, ServerCalls.asyncUnaryCall(ranges::range))
                .replace(RANGE_STREAM, ServerCalls.asyncServerStreamingCall(ranges::stream))
                .replace(TXN, ServerCalls.asyncUnaryCall(this::txn))
                .replace(DELETE_RANGE, ServerCalls.asyncUnaryCall(this::deleteRange))
                .build();
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> call) {
        GrpcResponder.send(call, () -> kv.put(ClientCredentials.currentPrincipal(), request, reserve(call)));
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> call) {
        GrpcResponder.send(call, () -> kv.deleteRange(ClientCredentials.currentPrincipal(), request, reserve(call)));
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> call) {
        GrpcResponder.send(call, () -> kv.txn(ClientCredentials.currentPrincipal(), request, reserve(call)));
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> call) {
        GrpcResponder.send(call, () -> kv.compact(ClientCredentials.currentPrincipal(), request));
    }

    private MemoryReservation reserve(StreamObserver<?> call) {
        return GrpcResponder.trackMemory(kv.responseMemory(), call);
    }

    /** Parses all transactions that {@link TxnValidator} accepts, and rejects deeper ones with the same error. */
    private static final class NestedTxnMarshaller implements PrototypeMarshaller<TxnRequest> {
        /** Each level needs one message for the transaction and one for the operation that contains it. */
        private static final int MAX_MESSAGE_DEPTH = 2 * (TxnValidator.MAX_LEVELS + 1);

        private final MethodDescriptor.Marshaller<TxnRequest> protobuf =
                ProtoUtils.marshallerWithRecursionLimit(TxnRequest.getDefaultInstance(), MAX_MESSAGE_DEPTH);

        @Override
        public TxnRequest getMessagePrototype() {
            return TxnRequest.getDefaultInstance();
        }

        @Override
        public Class<TxnRequest> getMessageClass() {
            return TxnRequest.class;
        }

        @Override
        public InputStream stream(TxnRequest request) {
            return protobuf.stream(request);
        }

        @Override
        public TxnRequest parse(InputStream stream) {
            try {
                return protobuf.parse(stream);
            } catch (StatusRuntimeException failure) {
                throw isTooDeep(failure) ? EtcdError.TOO_MANY_OPERATIONS.toException() : failure;
            }
        }

        /**
         * Protobuf has neither a type nor a field for this failure. Measuring the depth here would take a copy and a
         * second pass over every transaction, because the stream can be read only once.
         */
        private static boolean isTooDeep(StatusRuntimeException failure) {
            return failure.getCause() instanceof InvalidProtocolBufferException malformed
                    && String.valueOf(malformed.getMessage()).contains("too many levels of nesting");
        }
    }
}
