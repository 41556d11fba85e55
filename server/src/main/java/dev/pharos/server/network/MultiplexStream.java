package dev.pharos.server.network;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.common.io.ByteStreams;
import com.google.common.io.Closeables;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.pharos.runtime.budget.FairReadHandler;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Multiplexing;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.pharospb.Answer;
import dev.pharos.wire.proto.pharospb.AnswerBatch;
import dev.pharos.wire.proto.pharospb.Call;
import dev.pharos.wire.proto.pharospb.CallBatch;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One stream of the {@link MultiplexService}.
 *
 * <p>Calls that wait to be started, and responses that the client has not read, are charged to the tenant. While the
 * tenant exceeds its share, new calls are declined. Calls are started for one time slice at a time, as other
 * connections are read. Long responses are sent in parts, interleaved with other responses.
 *
 * <p>Owned by the event loop of the connection. Services respond on any thread.
 */
final class MultiplexStream extends ServerCall.Listener<CallBatch> {

    /** The objects of a call that waits, without its request and response. */
    private static final int CALL_BYTES = 640;

    private final ServerCall<CallBatch, AnswerBatch> stream;
    private final Metadata headers;
    private final Metadata headersWithLeader = new Metadata();
    private final Map<String, ServerMethodDefinition<?, ?>> methods;
    private final List<ServerStreamTracer.Factory> tracerFactories;
    private final Consumer<MultiplexStream> onEnd;
    private final Http2Call http2;
    private final Account memory;

    private final Map<Long, CarriedCall<?, ?>> open = new HashMap<>();
    private final Queue<Call> unstarted = new ArrayDeque<>();
    private final Queue<Long> declined = new ArrayDeque<>();
    private final Queue<CarriedCall<?, ?>> answered = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isSendScheduled = new AtomicBoolean();
    private volatile boolean isDraining;
    private long batchBytes;
    private long busyNanos;
    private boolean needsBatch;
    private boolean isHalfClosed;
    private boolean isEnded;

    MultiplexStream(
            ServerCall<CallBatch, AnswerBatch> stream,
            Metadata headers,
            Map<String, ServerMethodDefinition<?, ?>> methods,
            List<ServerStreamTracer.Factory> tracerFactories,
            Http2Call http2,
            FairBudget budget,
            Consumer<MultiplexStream> onEnd) {
        this.http2 = http2;
        this.memory = http2.open(budget);
        this.stream = stream;
        this.headers = headers;
        this.methods = methods;
        this.tracerFactories = tracerFactories;
        this.onEnd = onEnd;
        headersWithLeader.merge(headers);
        headersWithLeader.put(CallHeaders.HAS_LEADER, "true");
    }

    @Override
    public void onMessage(CallBatch batch) {
        if (batch.getCallsCount() > Multiplexing.MAX_BATCH_CALLS
                || batch.getSerializedSize() > 2 * Multiplexing.BATCH_BYTES) {
            close(Status.INVALID_ARGUMENT.withDescription("a batch has more than " + Multiplexing.MAX_BATCH_CALLS
                    + " calls or " + 2 * Multiplexing.BATCH_BYTES + " bytes"));
            return;
        }
        batchBytes = batch.getSerializedSize() + (long) CALL_BYTES * batch.getCallsCount();
        memory.charge(batchBytes);
        unstarted.addAll(batch.getCallsList());
        startCalls();
    }

    /** A scheduled task runs after the loop has polled its other connections, unlike a task passed to execute. */
    private void startCalls() {
        long began = System.nanoTime() - busyNanos;
        while (!isEnded && !unstarted.isEmpty()) {
            if (busyNanos > FairReadHandler.TURN_NANOS && !memory.isOverdrawn()) {
                busyNanos = 0;
                detach(http2.loop().schedule(this::startCalls, 1, TimeUnit.NANOSECONDS));
                return;
            }
            closeOnFailure(() -> accept(unstarted.remove()));
            busyNanos = System.nanoTime() - began;
        }
        memory.release(batchBytes);
        needsBatch = true;
        sendSoon();
    }

    private void accept(Call call) {
        ServerMethodDefinition<?, ?> method = methods.get(call.getMethod());
        CarriedCall<?, ?> earlier = open.get(call.getId());
        if (call.getMethod().isEmpty()) {
            if (earlier != null) {
                earlier.cancel();
            }
        } else if (earlier != null) {
            close(Status.INVALID_ARGUMENT.withDescription("two open calls have the same ID " + call.getId()));
        } else if (method == null || isDraining || memory.isOverdrawn()) {
            declined.add(call.getId());
        } else {
            start(call, method);
        }
    }

    private <Q, A> void start(Call call, ServerMethodDefinition<Q, A> method) {
        Metadata callHeaders = call.getRequireLeader() ? headersWithLeader : headers;
        CarriedCall<Q, A> carried = new CarriedCall<>(call.getId(), method.getMethodDescriptor(), callHeaders);
        open.put(call.getId(), carried);
        http2.runAsCurrent(() -> carried.service = method.getServerCallHandler().startCall(carried, callHeaders));
        carried.deliver(call.getRequest());
    }

    @Override
    public void onHalfClose() {
        isHalfClosed = true;
        sendSoon();
    }

    /** Any thread. */
    void drain() {
        isDraining = true;
        sendSoon();
    }

    @Override
    public void onReady() {
        sendSoon();
    }

    @Override
    public void onCancel() {
        end();
    }

    @Override
    public void onComplete() {
        end();
    }

    private void close(Status status) {
        end();
        stream.close(status, new Metadata());
    }

    private void end() {
        isEnded = true;
        onEnd.accept(this);
        answered.clear();
        List.copyOf(open.values()).forEach(CarriedCall::cancel);
        memory.close();
    }

    /** Any thread. Responses that are ready when the loop runs the task share a batch. */
    private void sendSoon() {
        if (isSendScheduled.compareAndSet(false, true) && !http2.loop().isShutdown()) {
            http2.loop().execute(this::send);
        }
    }

    private void send() {
        isSendScheduled.set(false);
        if (isEnded || (hasAnswers() && !stream.isReady())) {
            return;
        }
        if (hasAnswers()) {
            closeOnFailure(() -> stream.sendMessage(nextBatch()));
        }
        if ((isDraining || isHalfClosed) && unstarted.isEmpty() && open.isEmpty() && declined.isEmpty()) {
            close(Status.OK);
        } else if (hasAnswers()) {
            sendSoon();
        }
        // Long responses of a client that reads don't delay its other calls.
        if (needsBatch && !isEnded && declined.isEmpty() && answered.size() < Multiplexing.MAX_BATCH_CALLS) {
            needsBatch = false;
            stream.request(1);
        }
    }

    /** After a failure, a response may be lost, so the stream must neither stay open nor end with OK. */
    private void closeOnFailure(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | OutOfMemoryError failure) {
            try {
                close(statusOf(failure));
            } catch (IllegalStateException closedByGrpc) {
                failure.addSuppressed(closedByGrpc);
            }
            throw failure;
        }
    }

    private static Status statusOf(Throwable failure) {
        return Status.INTERNAL.withDescription("a multiplexed call failed: " + failure);
    }

    private boolean hasAnswers() {
        return !declined.isEmpty() || !answered.isEmpty();
    }

    private AnswerBatch nextBatch() {
        AnswerBatch.Builder batch = AnswerBatch.newBuilder();
        while (!declined.isEmpty()) {
            batch.addAnswers(Answer.newBuilder().setId(declined.remove()).setDeclined(true));
        }
        int bytes = 0;
        while (bytes < Multiplexing.BATCH_BYTES && !answered.isEmpty()) {
            CarriedCall<?, ?> call = answered.remove();
            if (!call.isCancelled()) {
                Answer answer = call.nextAnswer();
                batch.addAnswers(answer);
                bytes += answer.getSerializedSize();
            }
        }
        return batch.build();
    }

    /** A call as its service sees it. */
    private final class CarriedCall<Q, A> extends ServerCall<Q, A> {
        private final long id;
        private final MethodDescriptor<Q, A> method;
        private final List<ServerStreamTracer> tracers = new ArrayList<>(1);
        private Listener<Q> service = new Listener<>() {};

        @GuardedBy("this")
        private final Answer.Builder answer = Answer.newBuilder();

        /** The rest of a long response. */
        @GuardedBy("this")
        private @Nullable InputStream unsent;

        @GuardedBy("this")
        private @Nullable Status status;

        @GuardedBy("this")
        private long chargedBytes;

        private volatile boolean isCancelled;

        CarriedCall(long id, MethodDescriptor<Q, A> method, Metadata callHeaders) {
            this.id = id;
            this.method = method;
            for (ServerStreamTracer.Factory factory : tracerFactories) {
                ServerStreamTracer tracer = factory.newServerStreamTracer(method.getFullMethodName(), callHeaders);
                tracer.serverCallStarted(new CallInfo<>(this));
                tracers.add(tracer);
            }
        }

        void deliver(ByteString request) {
            for (ServerStreamTracer tracer : tracers) {
                tracer.inboundMessage(0);
                tracer.inboundUncompressedSize(request.size());
            }
            if (!isClosed()) {
                service.onMessage(method.parseRequest(Multiplexing.streamOf(request)));
                service.onHalfClose();
            }
        }

        private synchronized boolean isClosed() {
            return status != null;
        }

        /** Returns the next part of the answer, and ends the call with the last one. */
        Answer nextAnswer() {
            Answer part;
            Status outcome;
            synchronized (this) {
                outcome = Objects.requireNonNull(status);
                if (unsent != null) {
                    readPart(unsent);
                }
                part = answer.setId(id).build();
            }
            for (ServerStreamTracer tracer : tracers) {
                tracer.outboundUncompressedSize(part.getResponse().size());
                if (outcome.isOk() && !part.getMore()) {
                    tracer.outboundMessage(0);
                }
            }
            if (part.getMore()) {
                answered.add(this);
            } else {
                finish(outcome);
                service.onComplete();
            }
            return part;
        }

        @GuardedBy("this")
        private void readPart(InputStream response) {
            int bytes = LimitedCall.length(response);
            byte[] part = new byte[Math.min(bytes, Multiplexing.BATCH_BYTES)];
            try {
                ByteStreams.readFully(response, part);
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
            answer.setResponse(UnsafeByteOperations.unsafeWrap(part)).setMore(part.length < bytes);
        }

        void cancel() {
            isCancelled = true;
            finish(Status.CANCELLED);
            answered.remove(this);
            service.onCancel();
        }

        private void finish(Status outcome) {
            open.remove(id);
            synchronized (this) {
                discardUnsent();
                memory.release(chargedBytes);
                chargedBytes = 0;
            }
            tracers.forEach(tracer -> tracer.streamClosed(outcome));
        }

        @GuardedBy("this")
        private void discardUnsent() {
            Closeables.closeQuietly(unsent);
            unsent = null;
        }

        /**
         * A range may be read from a snapshot of the store while it is sent, so that happens here, on the service's
         * thread, or not at all. Other responses are in the heap, and their services have reserved the memory.
         */
        @Override
        public synchronized void sendMessage(A message) {
            InputStream response = method.streamResponse(message);
            int bytes = LimitedCall.length(response);
            boolean isShort = bytes <= Multiplexing.BATCH_BYTES;
            boolean isRange = Rpc.RANGE.is(method);
            unsent = response;
            if (!isCancelled && !isShort && !isRange) {
                return;
            }
            try {
                if (isCancelled || (isRange && (!isShort || memory.isOverdrawn()))) {
                    answer.setDeclined(true);
                } else {
                    readPart(response);
                }
            } catch (OutOfMemoryError exhausted) {
                close(statusOf(exhausted), new Metadata());
            } finally {
                discardUnsent();
            }
        }

        @Override
        public synchronized void close(Status outcome, Metadata trailers) {
            if (status != null || isCancelled) {
                return;
            }
            status = outcome;
            if (!outcome.isOk()) {
                discardUnsent();
                answer.clear()
                        .setCode(outcome.getCode().value())
                        .setMessage(Objects.requireNonNullElse(outcome.getDescription(), ""))
                        .setExplanation(ErrorExplanation.find(outcome, trailers));
            }
            chargedBytes = (long) CALL_BYTES
                    + answer.getResponse().size()
                    + answer.getMessage().length()
                    + answer.getExplanation().length();
            memory.charge(chargedBytes);
            answered.add(this);
            sendSoon();
        }

        @Override
        public void request(int messages) {
            // The request has already arrived.
        }

        @Override
        public void sendHeaders(Metadata responseHeaders) {
            // No multiplexed method has response headers.
        }

        @Override
        public boolean isCancelled() {
            return isCancelled;
        }

        @Override
        public Attributes getAttributes() {
            return stream.getAttributes();
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return method;
        }
    }

    private static final class CallInfo<Q, A> extends ServerStreamTracer.ServerCallInfo<Q, A> {
        private final ServerCall<Q, A> call;

        CallInfo(ServerCall<Q, A> call) {
            this.call = call;
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return call.getMethodDescriptor();
        }

        @Override
        public Attributes getAttributes() {
            return call.getAttributes();
        }

        @Override
        public @Nullable String getAuthority() {
            return null;
        }
    }
}
