package dev.pharos.client.internal.channel;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.pharos.client.internal.channel.ClusterChannel.AuthToken;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Multiplexing;
import dev.pharos.wire.proto.pharospb.Answer;
import dev.pharos.wire.proto.pharospb.AnswerBatch;
import dev.pharos.wire.proto.pharospb.Call;
import dev.pharos.wire.proto.pharospb.CallBatch;
import dev.pharos.wire.proto.pharospb.CallsGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A stream that carries the unary calls of one connection and one token, see {@code pharospb.Calls}. The stream carries
 * calls only after the server has accepted it. Until then, and always with etcd, each call is sent as a separate RPC.
 *
 * <p>Thread-safe. The gRPC call belongs to the event loop. Receivers are called there, without the lock.
 */
final class Multiplexer extends ClientCall.Listener<AnswerBatch> {
    private static final long IDLE_SECONDS = 30;
    private static final long REOPEN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REJECTED_REOPEN_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_ANSWER_BATCH_BYTES = 1 << 20;

    /** Receives the outcome of a call, unless the call is cancelled. */
    interface Receiver {
        void onResponse(ByteString response);

        void onFailure(Status status, String explanation);

        /** The call had no effect, and must be sent as a separate RPC. */
        void onDeclined();
    }

    private final ClientCall<CallBatch, AnswerBatch> stream;
    private final AuthToken token;
    private final ScheduledExecutorService loop;
    private final int maxResponseBytes;

    @GuardedBy("this")
    private final Map<Long, MultiplexedCall> open = new HashMap<>();

    /** Calls and cancellations. */
    @GuardedBy("this")
    private final Queue<Call> unsent = new ArrayDeque<>();

    @GuardedBy("this")
    private long lastId;

    @GuardedBy("this")
    private boolean isAccepted;

    @GuardedBy("this")
    private boolean isRetired;

    @GuardedBy("this")
    private boolean isSendScheduled;

    @GuardedBy("this")
    private long replaceableAt = System.nanoTime() + REOPEN_NANOS;

    Multiplexer(Channel channel, AuthToken token, ScheduledExecutorService loop, int maxResponseBytes) {
        this.stream = channel.newCall(
                CallsGrpc.getMultiplexMethod(), CallOptions.DEFAULT.withMaxInboundMessageSize(MAX_ANSWER_BATCH_BYTES));
        this.token = token;
        this.loop = loop;
        this.maxResponseBytes = maxResponseBytes;
    }

    void start() {
        loop.execute(() -> {
            stream.start(this, ClusterChannel.headers(token, LeaderRequirement.NOT_REQUIRED));
            stream.request(1);
            scheduleIdleCheck(0);
        });
    }

    private void scheduleIdleCheck(long id) {
        detach(loop.schedule(() -> retireIfIdleSince(id), IDLE_SECONDS, TimeUnit.SECONDS));
    }

    private synchronized void retireIfIdleSince(long id) {
        if (lastId == id && open.isEmpty()) {
            retire();
        } else if (!isRetired) {
            scheduleIdleCheck(lastId);
        }
    }

    synchronized boolean acceptsCalls() {
        return isAccepted && !isRetired;
    }

    /** Whether it is time to open another stream for calls with this token. */
    synchronized boolean needsReplacement(AuthToken current) {
        return (isRetired || current != token) && System.nanoTime() - replaceableAt >= 0;
    }

    /** Stops accepting calls, and closes the stream when the open calls have completed. */
    synchronized void retire() {
        if (!isRetired) {
            isRetired = true;
            sendSoon();
        }
    }

    /** Starts a call. Returns null if the call must be sent as a separate RPC. */
    @Nullable
    MultiplexedCall tryStart(
            RpcRequest<?, ?> request, AuthToken callToken, LeaderRequirement leader, Receiver receiver) {
        if (callToken != token || !acceptsCalls()) {
            return null;
        }
        Call.Builder call = Call.newBuilder()
                .setMethod(request.method().getFullMethodName())
                .setRequest(((MessageLite) request.request()).toByteString())
                .setRequireLeader(leader == LeaderRequirement.REQUIRED);
        synchronized (this) {
            if (isRetired) {
                return null;
            }
            MultiplexedCall multiplexed = new MultiplexedCall(++lastId, receiver);
            open.put(multiplexed.id, multiplexed);
            unsent.add(call.setId(multiplexed.id).build());
            sendSoon();
            return multiplexed;
        }
    }

    @GuardedBy("this")
    private void sendSoon() {
        if (!isSendScheduled && !loop.isShutdown()) {
            isSendScheduled = true;
            loop.execute(this::send);
        }
    }

    @Override
    public void onReady() {
        send();
    }

    private void send() {
        synchronized (this) {
            isSendScheduled = false;
        }
        for (CallBatch batch = nextBatch(); batch.getCallsCount() > 0; batch = nextBatch()) {
            stream.sendMessage(batch);
        }
        if (isFinished()) {
            stream.cancel("the stream is no longer used", null);
        }
    }

    private synchronized boolean isFinished() {
        return isRetired && open.isEmpty();
    }

    private synchronized CallBatch nextBatch() {
        CallBatch.Builder batch = CallBatch.newBuilder();
        int bytes = 0;
        while (!unsent.isEmpty()
                && stream.isReady()
                && (bytes == 0 || bytes + unsent.element().getSerializedSize() <= Multiplexing.BATCH_BYTES)
                && batch.getCallsCount() < Multiplexing.MAX_BATCH_CALLS) {
            Call call = unsent.remove();
            MultiplexedCall multiplexed = open.get(call.getId());
            if (multiplexed != null) {
                multiplexed.isSent = true;
            }
            batch.addCalls(call);
            bytes += call.getSerializedSize();
        }
        return batch.build();
    }

    @Override
    public synchronized void onHeaders(Metadata headers) {
        isAccepted = true;
    }

    @Override
    public void onMessage(AnswerBatch batch) {
        stream.request(1);
        for (Answer answer : batch.getAnswersList()) {
            MultiplexedCall call;
            synchronized (this) {
                call = answer.getMore() ? open.get(answer.getId()) : open.remove(answer.getId());
            }
            if (call != null) {
                call.receive(answer);
            }
        }
        if (isFinished()) {
            send();
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        List<MultiplexedCall> unanswered;
        synchronized (this) {
            isRetired = true;
            if (!isAccepted && status.getCode() != Status.Code.UNAVAILABLE) {
                replaceableAt = System.nanoTime() + REJECTED_REOPEN_NANOS;
            }
            unanswered = List.copyOf(open.values());
            open.clear();
            unsent.clear();
        }
        // The stream's own error says nothing about its calls, which may have been applied.
        Status broken = Status.UNAVAILABLE
                .withDescription(
                        EtcdError.withMessage(status.getDescription()).isPresent()
                                ? "the multiplexed stream was closed (" + status.getDescription() + ")"
                                : status.getDescription())
                .withCause(status.getCause());
        for (MultiplexedCall call : unanswered) {
            if (status.isOk() || !call.isSent) {
                call.decline();
            } else {
                call.receiver.onFailure(broken, "");
            }
        }
    }

    /** A call in the stream. */
    final class MultiplexedCall {
        private final long id;
        private final Receiver receiver;
        private ByteString response = ByteString.EMPTY;
        private volatile boolean isSent;

        private MultiplexedCall(long id, Receiver receiver) {
            this.id = id;
            this.receiver = receiver;
        }

        /** Doesn't become true after {@link #cancel}. */
        boolean mayHaveArrived() {
            return isSent;
        }

        void cancel() {
            synchronized (Multiplexer.this) {
                if (open.remove(id) == null) {
                    return;
                }
                if (isSent) {
                    unsent.add(Call.newBuilder().setId(id).build());
                } else {
                    unsent.removeIf(call -> call.getId() == id);
                }
                sendSoon();
            }
        }

        private void decline() {
            isSent = false;
            receiver.onDeclined();
        }

        private void receive(Answer answer) {
            if (answer.getDeclined()) {
                decline();
            } else if (answer.getCode() != Status.Code.OK.value()) {
                Status status = Status.fromCodeValue(answer.getCode()).withDescription(answer.getMessage());
                receiver.onFailure(status, answer.getExplanation());
            } else if (answer.getResponse().size() > maxResponseBytes - response.size()) {
                cancel();
                String text = FailureKind.RESPONSE_TOO_LARGE + " " + maxResponseBytes;
                receiver.onFailure(Status.RESOURCE_EXHAUSTED.withDescription(text), "");
            } else {
                response = response.concat(answer.getResponse());
                if (!answer.getMore()) {
                    receiver.onResponse(response);
                }
            }
        }
    }
}
