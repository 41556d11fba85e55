package dev.pharos.server.process.warmup;

import com.google.protobuf.ByteString;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.ResponseOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import java.util.List;

/** KV, lease and watch services without a store: they respond to each message immediately with a plausible response. */
public final class StubServices {
    private static final ResponseHeader HEADER = ResponseHeader.newBuilder()
            .setClusterId(Long.MAX_VALUE)
            .setMemberId(Long.MAX_VALUE)
            .setRevision(1_000)
            .setRaftTerm(2)
            .build();
    private static final RangeResponse RANGE_RESPONSE = RangeResponse.newBuilder()
            .setHeader(HEADER)
            .addKvs(KeyValue.newBuilder()
                    .setKey(ByteString.copyFromUtf8("a key"))
                    .setValue(ByteString.copyFrom(new byte[256]))
                    .setCreateRevision(2)
                    .setModRevision(3)
                    .setVersion(2))
            .setCount(1)
            .build();

    private StubServices() {}

    public static List<ServerServiceDefinition> definitions() {
        return List.of(new KvStub().bindService(), new LeaseStub().bindService(), new WatchStub().bindService());
    }

    private static <T> void respond(StreamObserver<T> call, T message) {
        call.onNext(message);
        call.onCompleted();
    }

    private static final class KvStub extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> call) {
            respond(call, RANGE_RESPONSE);
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> call) {
            respond(call, PutResponse.newBuilder().setHeader(HEADER).build());
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> call) {
            respond(
                    call,
                    TxnResponse.newBuilder()
                            .setHeader(HEADER)
                            .setSucceeded(true)
                            .addResponses(ResponseOp.newBuilder().setResponseRange(RANGE_RESPONSE))
                            .build());
        }
    }

    private static final class LeaseStub extends LeaseGrpc.LeaseImplBase {
        @Override
        public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> call) {
            respond(
                    call,
                    LeaseGrantResponse.newBuilder()
                            .setHeader(HEADER)
                            .setID(request.getID())
                            .setTTL(request.getTTL())
                            .build());
        }

        @Override
        public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> call) {
            return new FixedResponse<>(
                    call,
                    LeaseKeepAliveResponse.newBuilder()
                            .setHeader(HEADER)
                            .setID(1)
                            .setTTL(60)
                            .build());
        }
    }

    private static final class WatchStub extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> call) {
            return new FixedResponse<>(
                    call,
                    WatchResponse.newBuilder()
                            .setHeader(HEADER)
                            .setCreated(true)
                            .build());
        }
    }

    /** Sends the same response for each request. */
    private record FixedResponse<Q, A>(StreamObserver<A> call, A message) implements StreamObserver<Q> {
        @Override
        public void onNext(Q request) {
            call.onNext(message);
        }

        @Override
        public void onError(Throwable given) {
            // The client is gone, so there is nothing to do.
        }

        @Override
        public void onCompleted() {
            call.onCompleted();
        }
    }
}
