package dev.pharos.client.internal.channel;

import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Updates the endpoints from the cluster's member list at a fixed interval. Starts when the client is first used. If a
 * request fails or returns no usable endpoint, the known ones are kept.
 */
// The ignored futures belong to scheduled tasks and to the last stages of chains.
@SuppressWarnings("FutureReturnValueIgnored")
final class MemberSync {
    private static final MemberListRequest REQUEST =
            MemberListRequest.newBuilder().setLinearizable(true).build();

    private final ClusterChannel channel;
    private final AdvertisedUrlFilter urlFilter;
    private final Duration interval;
    private final Duration timeout;
    private final AtomicBoolean started = new AtomicBoolean();

    MemberSync(ClusterChannel channel, AdvertisedUrlFilter urlFilter, Duration interval, Duration timeout) {
        this.channel = channel;
        this.urlFilter = urlFilter;
        this.interval = interval;
        this.timeout = timeout;
    }

    void start() {
        if (!started.get() && started.compareAndSet(false, true)) {
            channel.eventLoop().execute(this::sync);
        }
    }

    private void sync() {
        channel.call(RpcRequest.idempotent(ClusterGrpc.getMemberListMethod(), REQUEST, timeout))
                .whenCompleteAsync(
                        (answer, failure) -> {
                            if (answer != null) {
                                update(answer);
                            }
                            scheduleNext();
                        },
                        channel.eventLoop());
    }

    private void update(MemberListResponse answer) {
        List<Endpoint> members = urlFilter.filter(answer.getMembersList());
        if (!members.isEmpty()) {
            channel.activeEndpoint().updateMembers(members);
        }
    }

    /** The interval varies by 10 %, so that clients that started together spread out. */
    private void scheduleNext() {
        long millis = interval.toMillis();
        long delay = millis - millis / 10 + ThreadLocalRandom.current().nextLong(millis / 5 + 1);
        channel.eventLoop().schedule(this::sync, delay, TimeUnit.MILLISECONDS);
    }
}
