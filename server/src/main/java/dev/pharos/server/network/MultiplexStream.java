package dev.pharos.server.network;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.internal.Multiplexing;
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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One stream of the {@link MultiplexService}.
 *
 * <p>A call stays open, and so is charged to its tenant, until its answer is handed to the stream, which only happens
 * while the client reads. No batch is read while answers wait. Long responses go out in parts, in turns with others.
 *
 * <p>Owned by the event loop of the connection. Services answer on any thread.
 */
final class MultiplexStream extends ServerCall.Listener<CallBatch> {
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private final ServerCall<CallBatch, AnswerBatch> stream;
    private final Metadata headers;
    private final Metadata headersWithLeader = new Metadata();
    private final Map<String, ServerMethodDefinition<?, ?>> methods;
    private final List<ServerStreamTracer.Factory> tracerFactories;
    private final Consumer<MultiplexStream> onEnd;
    private final Http2Call http2 = Objects.requireNonNull(Http2Call.current());

    private final Map<Long, CarriedCall<?, ?>> open = new HashMap<>();
    private final Queue<Long> declined = new ArrayDeque<>();
    private final Queue<CarriedCall<?, ?>> answered = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isSendScheduled = new AtomicBoolean();
    private volatile boolean isDraining;
    private boolean needsBatch;
    private boolean isEnded;

    MultiplexStream(
            ServerCall<CallBatch, AnswerBatch> stream,
            Metadata headers,
            Map<String, ServerMethodDefinition<?, ?>> methods,
            List<ServerStreamTracer.Factory> tracerFactories,
            Consumer<MultiplexStream> onEnd) {
        this.stream = stream;
        this.headers = headers;
        this.methods = methods;
        this.tracerFactories = tracerFactories;
        this.onEnd = onEnd;
        headersWithLeader.merge(headers);
        headersWithLeader.put(HAS_LEADER, "true");
    }

    @Override
    public void onMessage(CallBatch batch) {
        if (batch.getCallsCount() > Multiplexing.MAX_BATCH_CALLS) {
            close(Status.INVALID_ARGUMENT.withDescription(
                    "a batch has more than " + Multiplexing.MAX_BATCH_CALLS + " calls"));
        }
        for (Call call : batch.getCallsList()) {
            if (!isEnded) {
                accept(call);
            }
        }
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
            close(Status.INVALID_ARGUMENT.withDescription("two open calls have the ID " + call.getId()));
        } else if (method == null || isDraining || call.getRequest().size() > Multiplexing.BATCH_BYTES) {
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
        drain();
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
        List.copyOf(open.values()).forEach(CarriedCall::cancel);
    }

    /** Any thread. Answers that are ready by the time the loop gets to it share a batch. */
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
            stream.sendMessage(nextBatch());
        }
        if (isDraining && open.isEmpty() && declined.isEmpty()) {
            close(Status.OK);
        } else if (hasAnswers()) {
            sendSoon();
        }
        // Long responses of a client that reads don't hold up its other calls.
        if (needsBatch && !isEnded && declined.isEmpty() && answered.size() < Multiplexing.MAX_BATCH_CALLS) {
            needsBatch = false;
            stream.request(1);
        }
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

    /** A call as its service sees it. Its lock guards what the service sets. */
    private final class CarriedCall<Q, A> extends ServerCall<Q, A> {
        private final long id;
        private final MethodDescriptor<Q, A> method;
        private final List<ServerStreamTracer> tracers = new ArrayList<>(1);
        private Listener<Q> service = new Listener<>() {};
        private @Nullable InputStream response;
        private @Nullable Status status;
        private String explanation = "";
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
            Answer answer;
            Status outcome;
            synchronized (this) {
                outcome = Objects.requireNonNull(status);
                answer = response == null || !outcome.isOk() ? failure(outcome) : nextPart(response);
            }
            if (answer.getMore()) {
                answered.add(this);
            } else {
                finish(outcome);
                service.onComplete();
            }
            return answer;
        }

        private Answer failure(Status outcome) {
            return Answer.newBuilder()
                    .setId(id)
                    .setCode(outcome.getCode().value())
                    .setMessage(Objects.requireNonNullElse(outcome.getDescription(), ""))
                    .setExplanation(explanation)
                    .build();
        }

        private Answer nextPart(InputStream rest) {
            Answer.Builder answer = Answer.newBuilder().setId(id);
            try {
                int bytes = rest.available();
                // A long range comes from the disk while it is sent, which needs a worker and a timeout.
                if (bytes > Multiplexing.BATCH_BYTES
                        && method.getFullMethodName().equals(Multiplexing.RANGE)) {
                    return answer.setDeclined(true).build();
                }
                byte[] part = new byte[Math.min(bytes, Multiplexing.BATCH_BYTES)];
                int read = rest.readNBytes(part, 0, part.length);
                answer.setResponse(UnsafeByteOperations.unsafeWrap(part, 0, read))
                        .setMore(read < bytes);
                for (ServerStreamTracer tracer : tracers) {
                    tracer.outboundUncompressedSize(read);
                    if (!answer.getMore()) {
                        tracer.outboundMessage(0);
                    }
                }
                return answer.build();
            } catch (IOException | RuntimeException unreadable) {
                return failure(Status.INTERNAL.withDescription("the response can't be read: " + unreadable));
            }
        }

        void cancel() {
            isCancelled = true;
            finish(Status.CANCELLED);
            service.onCancel();
        }

        private void finish(Status outcome) {
            open.remove(id);
            discardResponse();
            tracers.forEach(tracer -> tracer.streamClosed(outcome));
        }

        /** A response may hold a snapshot of the store. */
        private synchronized void discardResponse() {
            InputStream unsent = response;
            response = null;
            try {
                if (unsent != null) {
                    unsent.close();
                }
            } catch (IOException broken) {
                throw new UncheckedIOException(broken);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            response = method.streamResponse(message);
            if (isCancelled) {
                discardResponse();
            }
        }

        @Override
        public synchronized void close(Status outcome, Metadata trailers) {
            if (status == null && !isCancelled) {
                status = outcome;
                explanation = ErrorExplanation.find(outcome, trailers);
                answered.add(this);
                sendSoon();
            }
        }

        @Override
        public void request(int messages) {
            // The request is there already.
        }

        @Override
        public void sendHeaders(Metadata responseHeaders) {
            // No carried method has any.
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
