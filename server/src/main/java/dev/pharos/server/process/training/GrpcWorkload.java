package dev.pharos.server.process.training;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.MaintenanceGrpc;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.pharospb.AnswerBatch;
import dev.pharos.wire.proto.pharospb.Call;
import dev.pharos.wire.proto.pharospb.CallBatch;
import dev.pharos.wire.proto.pharospb.CallsGrpc;
import dev.pharos.wire.proto.pharospb.TurnRequest;
import dev.pharos.wire.proto.pharospb.TurnsGrpc;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Makes the gRPC calls that most clients use. If one fails, gRPC's exception is thrown. */
final class GrpcWorkload {
    private static final int ROUNDS = 1500;

    /** The rounds only improve the compiler's profile, so a slow disk or processor gets fewer of them. */
    private static final long MAX_SECONDS_OF_ROUNDS = 10;

    private static final long TIMEOUT_SECONDS = 60;
    private static final ByteString KEY = ByteString.copyFromUtf8("training");

    private final ManagedChannel channel;

    GrpcWorkload(ManagedChannel channel) {
        this.channel = channel;
    }

    void run() {
        long revision = keys().put(put("first")).getHeader().getRevision();
        useWatch();
        useLeases();
        handOverLock();
        Deadline endOfRounds = Deadline.after(MAX_SECONDS_OF_ROUNDS, TimeUnit.SECONDS);
        for (int i = 0; i < ROUNDS && !endOfRounds.isExpired(); i++) {
            revision = keys().put(put("value " + i)).getHeader().getRevision();
            keys().range(RangeRequest.newBuilder().setKey(KEY).build());
        }
        keys().txn(transaction());
        keys().compact(CompactionRequest.newBuilder().setRevision(revision).build());
        keys().deleteRange(DeleteRangeRequest.newBuilder().setKey(KEY).build());
        withDeadline(ClusterGrpc.newBlockingStub(channel)).memberList(MemberListRequest.getDefaultInstance());
        withDeadline(MaintenanceGrpc.newBlockingStub(channel)).status(StatusRequest.getDefaultInstance());
    }

    private KVGrpc.KVBlockingStub keys() {
        return withDeadline(KVGrpc.newBlockingStub(channel)).withWaitForReady();
    }

    private static <S extends AbstractStub<S>> S withDeadline(S stub) {
        return stub.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static PutRequest put(String value) {
        return PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    private static TxnRequest transaction() {
        Compare exists = Compare.newBuilder()
                .setKey(KEY)
                .setTarget(Compare.CompareTarget.VERSION)
                .setResult(Compare.CompareResult.GREATER)
                .setVersion(0)
                .build();
        RequestOp read = RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(KEY))
                .build();
        return TxnRequest.newBuilder()
                .addCompare(exists)
                .addSuccess(RequestOp.newBuilder().setRequestPut(put("in a transaction")))
                .addSuccess(read)
                .addFailure(read)
                .build();
    }

    private void useWatch() {
        FirstResponse<WatchResponse> responses = new FirstResponse<>();
        StreamObserver<WatchRequest> requests =
                withDeadline(WatchGrpc.newStub(channel)).watch(responses);
        requests.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(1))
                .build());
        responses.await();
        requests.onCompleted();
    }

    private void useLeases() {
        LeaseGrpc.LeaseBlockingStub leases = withDeadline(LeaseGrpc.newBlockingStub(channel));
        long id = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
                .getID();
        keys().put(put("leased").toBuilder().setLease(id).build());
        FirstResponse<LeaseKeepAliveResponse> responses = new FirstResponse<>();
        StreamObserver<LeaseKeepAliveRequest> requests =
                withDeadline(LeaseGrpc.newStub(channel)).leaseKeepAlive(responses);
        requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        responses.await();
        requests.onCompleted();
        leases.leaseTimeToLive(
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
        leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    /** Hands over a lock as the Java client does, in a multiplexed stream. */
    private void handOverLock() {
        ByteString holder = KEY.concat(ByteString.copyFromUtf8("/holder"));
        ByteString waiter = KEY.concat(ByteString.copyFromUtf8("/waiter"));
        keys().put(PutRequest.newBuilder().setKey(holder).build());
        TxnRequest.Builder entry = TxnRequest.newBuilder();
        entry.addSuccessBuilder()
                .getRequestRangeBuilder()
                .setKey(holder)
                .setRangeEnd(waiter)
                .setCountOnly(true);
        entry.addSuccessBuilder().getRequestPutBuilder().setKey(waiter);
        TurnRequest turn = TurnRequest.newBuilder()
                .setName(KEY)
                .setKey(waiter)
                .setCreateRevision(keys().txn(entry.build()).getHeader().getRevision())
                .build();
        FirstResponse<AnswerBatch> responses = new FirstResponse<>();
        StreamObserver<CallBatch> calls =
                withDeadline(CallsGrpc.newStub(channel)).multiplex(responses);
        calls.onNext(CallBatch.newBuilder()
                .addCalls(multiplexedCall(1, TurnsGrpc.getAwaitTurnMethod(), turn))
                .addCalls(multiplexedCall(
                        2,
                        KVGrpc.getDeleteRangeMethod(),
                        DeleteRangeRequest.newBuilder().setKey(holder).build()))
                .build());
        responses.await();
        calls.onCompleted();
    }

    private static <Q extends MessageLite> Call multiplexedCall(long id, MethodDescriptor<Q, ?> method, Q request) {
        return Call.newBuilder()
                .setId(id)
                .setMethod(method.getFullMethodName())
                .setRequest(request.toByteString())
                .setRequireLeader(true)
                .build();
    }

    /** Waits for the first response of a stream, or for its end. */
    private static final class FirstResponse<T> implements StreamObserver<T> {
        private final CountDownLatch arrived = new CountDownLatch(1);

        @Override
        public void onNext(T response) {
            arrived.countDown();
        }

        @Override
        public void onError(Throwable error) {
            arrived.countDown();
        }

        @Override
        public void onCompleted() {
            arrived.countDown();
        }

        void await() {
            try {
                if (!arrived.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                    throw new IllegalStateException("no response from the server");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
