package dev.pharos.server.api.grpc;

import static dev.pharos.wire.internal.DetachedFutures.repeat;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.kvstore.operations.ClusterOperations;
import dev.pharos.kvstore.operations.KvOperations.Freshness;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.pharospb.IdentifyRequest;
import dev.pharos.wire.proto.pharospb.IdentifyResponse;
import dev.pharos.wire.proto.pharospb.MembersGrpc;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The gRPC service {@code pharospb.Members}, through which clients follow the membership. Thread-safe. */
public final class MembersService extends MembersGrpc.MembersImplBase {
    private static final long CHECK_MILLIS = 200;

    private final ClusterOperations cluster;
    private final Set<MemberStream> streams = ConcurrentHashMap.newKeySet();
    private volatile boolean isStopping;

    /** The members at the last check. Owner: the timer. */
    private List<Member> announced = List.of();

    private MembersService(ClusterOperations cluster) {
        this.cluster = cluster;
    }

    /** Looks for changes until the timer is shut down. */
    public static MembersService start(ClusterOperations cluster, ScheduledExecutorService timer) {
        MembersService service = new MembersService(cluster);
        repeat(timer, service::announceChanges, CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        return service;
    }

    @Override
    public void identify(IdentifyRequest request, StreamObserver<IdentifyResponse> call) {
        GrpcResponder.sendNow(
                call,
                () -> IdentifyResponse.newBuilder()
                        .setClusterId(cluster.list().getHeader().getClusterId())
                        .build());
    }

    /** The first list is linearizable, so that a member that lags cannot lead a client back to former members. */
    @Override
    public void watchMembers(MemberListRequest request, StreamObserver<MemberListResponse> call) {
        MemberStream stream = new MemberStream(call);
        ((ServerCallStreamObserver<?>) call).setOnCancelHandler(() -> streams.remove(stream));
        streams.add(stream);
        if (isStopping) {
            stream.end(EtcdError.STOPPED.toException());
            return;
        }
        whenDone(
                GrpcResponder.charged(cluster.list(Freshness.LINEARIZABLE)).toCompletableFuture(),
                (list, failure) -> {
                    if (failure == null) {
                        stream.isConfirmed = true;
                        stream.sendIfChanged();
                    } else {
                        stream.end(failure);
                    }
                },
                stream.loop);
    }

    private void announceChanges() {
        List<Member> members = cluster.list().getMembersList();
        if (!members.equals(announced)) {
            announced = members;
            streams.forEach(stream -> stream.loop.execute(stream::sendIfChanged));
        }
    }

    /** Ends all streams, which would not end by themselves. */
    public void stop() {
        isStopping = true;
        streams.forEach(stream -> stream.loop.execute(() -> stream.end(EtcdError.STOPPED.toException())));
    }

    /** One open call. Its methods run on the event loop of the call. */
    private final class MemberStream {
        private final StreamObserver<MemberListResponse> call;
        private final Executor loop = GrpcResponder.currentLoop();
        private boolean isConfirmed;
        private List<Member> sent = List.of();

        MemberStream(StreamObserver<MemberListResponse> call) {
            this.call = call;
        }

        void sendIfChanged() {
            MemberListResponse list = cluster.list();
            if (isConfirmed && streams.contains(this) && !list.getMembersList().equals(sent)) {
                sent = list.getMembersList();
                call.onNext(list);
            }
        }

        void end(Throwable reason) {
            if (streams.remove(this)) {
                call.onError(GrpcResponder.toStatusException(reason));
            }
        }
    }
}
