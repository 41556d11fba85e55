package dev.pharos.agent.proxy;

import dev.pharos.agent.relay.Caller;
import dev.pharos.agent.relay.LocalCall;
import dev.pharos.agent.relay.Upstream;
import dev.pharos.client.channel.ForwardedCall;
import dev.pharos.wire.error.RetryPolicy;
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
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends the lease renewals of all local clients with the same credentials over one stream. Each renewal reaches the
 * cluster, and only the cluster answers it: the agent never renews a lease for a client that has stopped asking.
 */
final class SharedRenewals {
    /** Of one local client. */
    private static final int MAX_OPEN_RENEWALS = 64;

    private static final int MAX_ATTEMPTS = 3;
    private static final Duration RECONNECT_DELAY = Duration.ofMillis(50);

    private record Renewal(LocalStream client, LeaseKeepAliveRequest request) {}

    private final Upstream upstream;
    private final Map<Caller, SharedStream> streams = new HashMap<>();

    SharedRenewals(Upstream upstream) {
        this.upstream = upstream;
    }

    LocalCall startCall(ServerCall<byte[], byte[]> call, Metadata headers) {
        LocalStream stream = new LocalStream(call, headers);
        stream.start();
        return stream;
    }

    /** Returns the number of streams to the cluster. */
    int streamCount() {
        return streams.size();
    }

    private final class LocalStream extends LocalCall {
        private final SharedStream shared;
        private int openRenewals;
        private boolean wantsRequest;
        private boolean isHalfClosed;

        LocalStream(ServerCall<byte[], byte[]> call, Metadata headers) {
            super(call, headers);
            shared = streams.computeIfAbsent(caller(), SharedStream::new);
            shared.clients++;
        }

        void start() {
            readRequest();
        }

        @Override
        public void onMessage(byte[] bytes) {
            parse(LeaseKeepAliveRequest.parser(), bytes)
                    .filter(request -> !isEnded())
                    .ifPresent(request -> {
                        openRenewals++;
                        wantsRequest = true;
                        shared.add(new Renewal(this, request));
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
            openRenewals--;
            send(response.toByteArray());
            if (isHalfClosed) {
                onHalfClose();
            }
            onReady();
        }

        void fail(Status status, Metadata trailers) {
            Metadata copy = new Metadata();
            copy.merge(trailers);
            end(status, copy);
        }

        boolean isGone() {
            return isEnded();
        }

        @Override
        protected void onEnded() {
            shared.remove(this);
        }
    }

    /** Servers answer renewals in their order, and end the stream at the first one that they refuse. */
    private final class SharedStream extends ClientCall.Listener<LeaseKeepAliveResponse> {
        private final Caller caller;
        private final Deque<Renewal> unsent = new ArrayDeque<>();
        private final Deque<Renewal> unanswered = new ArrayDeque<>();
        private @Nullable ForwardedCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call;
        private boolean wasConnected;
        private int failedAttempts;
        private int clients;

        SharedStream(Caller caller) {
            this.caller = caller;
        }

        void add(Renewal renewal) {
            unsent.add(renewal);
            flush();
        }

        /** Renewals of a client that is gone would keep its lease alive for longer than it has asked for. */
        void remove(LocalStream client) {
            unsent.removeIf(renewal -> renewal.client() == client);
            if (--clients == 0) {
                streams.remove(caller);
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
                call.send(unanswered.getLast().request());
            }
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
            if (answered != null) {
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
            if (first == null) {
                return;
            }
            if (!status.isOk() && !RetryPolicy.STREAM.retries(status)) {
                first.client().fail(status, trailers);
            } else if (!wasConnected || ++failedAttempts >= MAX_ATTEMPTS) {
                failedAttempts = 0;
                Status failure =
                        status.isOk() ? Status.UNAVAILABLE.withDescription("the member ends the stream") : status;
                unsent.stream()
                        .map(Renewal::client)
                        .distinct()
                        .toList()
                        .forEach(client -> client.fail(failure, trailers));
            }
            unsent.removeIf(renewal -> renewal.client().isGone());
            upstream.later(RECONNECT_DELAY, this::flush);
        }
    }
}
