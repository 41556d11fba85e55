package dev.pharos.discovery.internal;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.client.internal.channel.RequestStream;
import dev.pharos.client.internal.channel.StreamListener;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.recipes.session.SessionListener;
import dev.pharos.wire.internal.ExponentialBackoff;
import dev.pharos.wire.proto.pharospb.AttendRequest;
import dev.pharos.wire.proto.pharospb.AttendResponse;
import dev.pharos.wire.proto.pharospb.InstancesGrpc;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Holds a stream to a member for the current lease of a session. The member marks the instances of that lease if the
 * stream breaks, so consumers learn of a crash before the lease expires. With etcd, they have to wait for that.
 *
 * <p>Confined to the client's event loop.
 */
final class PresenceReporter implements SessionListener {
    private static final long RETRY_IF_UNSUPPORTED_MILLIS = 60_000;

    private final ClusterChannel channel;
    /** The first attempts fall into the member's grace period. */
    private final ExponentialBackoff backoff = new ExponentialBackoff(Duration.ofMillis(20), Duration.ofSeconds(2));

    private @Nullable Attendance current;

    PresenceReporter(ClusterChannel channel) {
        this.channel = channel;
    }

    @Override
    public void onLeaseGranted(KeepAliveLease lease) {
        schedule(0, () -> {
            if (current == null || current.lease != lease.id()) {
                leave();
                current = new Attendance(lease.id());
            }
        });
    }

    /** The stream stays, because the cluster may still have the lease. */
    @Override
    public void onLeaseLost(KeepAliveLease lease, LeaseLossReason reason) {}

    @Override
    public void onSessionEnded() {
        schedule(0, this::leave);
    }

    private void leave() {
        if (current != null) {
            current.requests.close();
            current = null;
        }
    }

    private void schedule(long millis, Runnable task) {
        try {
            detach(channel.eventLoop().schedule(task, millis, TimeUnit.MILLISECONDS));
        } catch (RejectedExecutionException clientClosed) {
            // The stream has ended with the client.
        }
    }

    private final class Attendance implements StreamListener<AttendResponse> {
        private final long lease;
        private final RequestStream<AttendRequest> requests;
        private boolean isConfirmed;

        Attendance(long lease) {
            this.lease = lease;
            this.requests = channel.open(InstancesGrpc.getAttendMethod(), this, LeaderRequirement.NOT_REQUIRED);
            requests.send(AttendRequest.newBuilder().setLease(lease).build());
            requests.request(Integer.MAX_VALUE);
        }

        @Override
        public void onMessage(AttendResponse seen) {
            schedule(0, () -> {
                backoff.reset();
                if (!isConfirmed) {
                    isConfirmed = true;
                    requests.send(AttendRequest.newBuilder()
                            .setLease(lease)
                            .setDirect(isOwnAddress(seen))
                            .build());
                }
            });
        }

        private boolean isOwnAddress(AttendResponse seen) {
            return requests.localAddress().orElse(null) instanceof InetSocketAddress own
                    && own.getPort() == seen.getPort()
                    && Arrays.equals(own.getAddress().getAddress(), seen.getIp().toByteArray());
        }

        @Override
        public void onEnd(Optional<CallFailedException> failure) {
            boolean isUnsupported = failure.filter(cause -> cause.code() == Status.Code.UNIMPLEMENTED)
                    .isPresent();
            schedule(
                    0,
                    () -> schedule(
                            isUnsupported
                                    ? RETRY_IF_UNSUPPORTED_MILLIS
                                    : backoff.nextMillisWithJitter(ThreadLocalRandom.current()),
                            this::reopen));
        }

        private void reopen() {
            if (current == this) {
                current = new Attendance(lease);
            }
        }
    }
}
