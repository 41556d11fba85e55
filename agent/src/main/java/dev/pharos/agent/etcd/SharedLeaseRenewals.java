package dev.pharos.agent.etcd;

import dev.pharos.client.internal.channel.ForwardedCall;
import dev.pharos.wire.internal.RetryPolicy;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the lease renewals of all local clients with the same credentials over one stream. Each renewal reaches the
 * cluster, and only the cluster answers it: the agent never renews a lease for a client that has stopped asking.
 */
final class SharedLeaseRenewals {
    /** The limit for each local client. */
    private static final int MAX_OPEN_RENEWALS = 64;

    private static final int MAX_ATTEMPTS = 3;
    private static final Duration RECONNECT_DELAY = Duration.ofMillis(50);

    private static final Duration OVERDUE = Duration.ofMillis(250);

    /** Waiting renewals are not charged, so they must not keep the request, which unknown fields can make large. */
    private record Renewal(LocalStream client, long leaseId) {}

    private final Upstream upstream;

    /** The streams that new clients join. */
    private final Map<CallerCredentials, SharedStream> streams = new HashMap<>();

    private int streamCount;

    SharedLeaseRenewals(Upstream upstream) {
        this.upstream = upstream;
    }

    LocalCall newCall(ServerCall<byte[], byte[]> call, Metadata headers) {
        return new LocalStream(call, headers);
    }

    /** Returns the number of streams to the cluster. */
    int streamCount() {
        return streamCount;
    }

    private SharedStream common(CallerCredentials caller) {
        return streams.computeIfAbsent(caller, SharedStream::new);
    }

    private final class LocalStream extends LocalCall {
        private SharedStream shared;
        private int openRenewals;
        private boolean wantsRequest;
        private boolean isHalfClosed;

        LocalStream(ServerCall<byte[], byte[]> call, Metadata headers) {
            super(call, headers);
            shared = common(caller());
            shared.clients.add(this);
        }

        void moveTo(SharedStream next) {
            if (next != shared) {
                shared.remove(this);
                shared = next;
                next.clients.add(this);
            }
        }

        @Override
        public void onMessage(byte[] bytes) {
            parse(LeaseKeepAliveRequest.parser(), bytes)
                    .filter(request -> !isEnded())
                    .ifPresent(request -> {
                        openRenewals++;
                        wantsRequest = true;
                        shared.add(new Renewal(this, request.getID()));
                        onReady();
                    });
        }

        @Override
        public void onReady() {
            if (wantsRequest && openRenewals < MAX_OPEN_RENEWALS && isReady()) {
                wantsRequest = false;
                readRequest();
            }
        }

        @Override
        public void onHalfClose() {
            isHalfClosed = true;
            if (openRenewals == 0) {
                end(Status.OK);
            }
        }

        void answer(LeaseKeepAliveResponse response) {
            if (--openRenewals == 0) {
                moveTo(common(caller()));
            }
            send(response.toByteArray());
            if (isHalfClosed) {
                onHalfClose();
            }
            onReady();
        }

        @Override
        protected void onEnded() {
            shared.remove(this);
        }
    }

    /**
     * Servers respond to renewals in order, and close the stream at the first renewal that they reject. The renewal of
     * an expired lease waits for its revocation, so a client whose response is overdue keeps the stream, and the other
     * clients move to new streams. All clients return to the common stream when they have their responses.
     */
    private final class SharedStream extends ClientCall.Listener<LeaseKeepAliveResponse> {
        private final CallerCredentials caller;
        private final Set<LocalStream> clients = new HashSet<>();
        private final Deque<Renewal> unsent = new ArrayDeque<>();

        /** May have renewals of clients that have left. */
        private final Deque<Renewal> unanswered = new ArrayDeque<>();

        private @Nullable ForwardedCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call;
        private boolean wasConnected;
        private boolean isCheckScheduled;
        private int failedAttempts;

        SharedStream(CallerCredentials caller) {
            this.caller = caller;
            streamCount++;
        }

        void add(Renewal renewal) {
            unsent.add(renewal);
            flush();
        }

        /** Renewals of a client that is gone would keep its lease alive for longer than it has asked for. */
        void remove(LocalStream client) {
            unsent.removeIf(renewal -> renewal.client() == client);
            if (clients.remove(client) && clients.isEmpty()) {
                streams.remove(caller, this);
                streamCount--;
                unanswered.clear();
                if (call != null) {
                    call.cancel();
                }
            }
        }

        private void flush() {
            if (call == null && !unsent.isEmpty()) {
                wasConnected = false;
                call = upstream.openStream(LeaseGrpc.getLeaseKeepAliveMethod(), caller, this);
                call.request(1);
            }
            while (call != null && call.isReady() && !unsent.isEmpty()) {
                wasConnected = true;
                unanswered.add(unsent.remove());
                call.send(LeaseKeepAliveRequest.newBuilder()
                        .setID(unanswered.getLast().leaseId())
                        .build());
            }
            scheduleCheck();
        }

        private void scheduleCheck() {
            Renewal oldest = unanswered.peek();
            if (oldest != null && !isCheckScheduled) {
                isCheckScheduled = true;
                upstream.later(OVERDUE, () -> {
                    isCheckScheduled = false;
                    if (isOldest(oldest)) {
                        moveAllBut(oldest.client());
                    }
                    scheduleCheck();
                });
            }
        }

        // Equal renewals of one client follow each other, so only the identity shows whether one was answered.
        @SuppressWarnings("ReferenceEquality")
        private boolean isOldest(Renewal renewal) {
            return unanswered.peek() == renewal;
        }

        /** The whole cluster may be slow. Each waiting client therefore gets its own stream, and moves only once. */
        private void moveAllBut(LocalStream blocking) {
            List<Renewal> open = Stream.concat(unanswered.stream(), unsent.stream())
                    .filter(renewal -> renewal.client() != blocking && clients.contains(renewal.client()))
                    .toList();
            if (open.isEmpty()) {
                return;
            }
            streams.remove(caller, this);
            for (LocalStream client : List.copyOf(clients)) {
                if (client != blocking) {
                    client.moveTo(client.openRenewals > 0 ? new SharedStream(caller) : common(caller));
                }
            }
            open.forEach(renewal -> renewal.client().shared.add(renewal));
        }

        @Override
        public void onReady() {
            flush();
        }

        @Override
        public void onMessage(LeaseKeepAliveResponse response) {
            failedAttempts = 0;
            if (call != null) {
                call.request(1);
            }
            Renewal answered = unanswered.poll();
            if (answered != null && clients.contains(answered.client())) {
                answered.client().answer(response);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            call = null;
            while (!unanswered.isEmpty()) {
                unsent.addFirst(unanswered.removeLast());
            }
            Renewal first = unsent.peek();
            unsent.removeIf(renewal -> !clients.contains(renewal.client()));
            if (first == null) {
                return;
            }
            if (!status.isOk() && !RetryPolicy.STREAM.retries(status)) {
                first.client().end(status, trailers);
            } else if (!wasConnected || ++failedAttempts >= MAX_ATTEMPTS) {
                failedAttempts = 0;
                Status failure = status.isOk()
                        ? Status.UNAVAILABLE.withDescription("the member closed the keep-alive stream")
                        : status;
                unsent.stream()
                        .map(Renewal::client)
                        .distinct()
                        .toList()
                        .forEach(client -> client.end(failure, trailers));
            }
            upstream.later(RECONNECT_DELAY, this::flush);
        }
    }
}
