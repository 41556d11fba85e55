package dev.pharos.server.chaos;

import com.google.protobuf.ByteString;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Keeps a key alive with a lease that it renews every second through one member, whether or not responses arrive. It
 * also writes each time, so that the cluster has entries to apply. The lease must not expire before this is closed.
 */
final class LeaseOwner implements AutoCloseable {
    static final long TTL_SECONDS = 5;

    private final PlainGrpcConnection connection;
    private final String key;
    private final long lease;
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();
    private final AtomicBoolean isStreamBroken = new AtomicBoolean();
    private StreamObserver<LeaseKeepAliveRequest> renewals;

    LeaseOwner(PlainGrpcConnection connection, String key) {
        this.connection = connection;
        this.key = key;
        this.lease = connection
                .lease()
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build())
                .getID();
        var unused = connection.kv().put(put(key).setLease(lease).build());
        this.renewals = openStream();
        var unusedToo = clock.scheduleAtFixedRate(this::renew, 0, 1, TimeUnit.SECONDS);
    }

    private static PutRequest.Builder put(String key) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    private StreamObserver<LeaseKeepAliveRequest> openStream() {
        isStreamBroken.set(false);
        return connection.renewals().leaseKeepAlive(new StreamObserver<>() {
            @Override
            public void onNext(LeaseKeepAliveResponse answer) {}

            @Override
            public void onError(Throwable failure) {
                isStreamBroken.set(true);
            }

            @Override
            public void onCompleted() {
                isStreamBroken.set(true);
            }
        });
    }

    private void renew() {
        if (isStreamBroken.get()) {
            renewals = openStream();
        }
        renewals.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        var unused = connection.kvLater().put(put(key + "/noise").build());
    }

    boolean holdsItsKey() {
        return connection
                        .kv()
                        .range(RangeRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .build())
                        .getCount()
                == 1;
    }

    @Override
    public void close() {
        clock.shutdownNow();
    }
}
