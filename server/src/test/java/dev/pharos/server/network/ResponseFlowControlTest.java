package dev.pharos.server.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.pharos.runtime.budget.ChargedCall.Transport;
import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.server.chaos.WireBytes;
import dev.pharos.server.listen.fakes.FakeServer;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.KnownLength;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.ServerCalls.UnaryMethod;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ResponseFlowControlTest {
    private static final int LONG_RESPONSE = 10_000_000;

    private final EventLoops loops = EventLoops.start(2, "answers-test");
    private final ExecutorService workers = Executors.newFixedThreadPool(2);
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** One permit per call that the server cancelled. */
    private final Semaphore cancelled = new Semaphore(0);

    private ListenerGroup listener = start(FakeServer.responseLimits(new FairExecutor(workers, 100)));

    /** Responds with a value whose length is the limit of the request. */
    private final class LongResponses extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> responses) {
            ((ServerCallStreamObserver<RangeResponse>) responses).setOnCancelHandler(cancelled::release);
            responses.onNext(response((int) request.getLimit()));
            responses.onCompleted();
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> responses) {
            responses.onNext(PutResponse.newBuilder()
                    .setPrevKv(response(LONG_RESPONSE).getKvs(0))
                    .build());
            responses.onCompleted();
        }
    }

    private static RangeResponse response(int length) {
        byte[] value = new byte[length];
        new Random(length).nextBytes(value);
        return RangeResponse.newBuilder()
                .addKvs(KeyValue.newBuilder().setValue(ByteString.copyFrom(value)))
                .build();
    }

    private ListenerGroup start(ResponseLimits limits) {
        return start(limits, new LongResponses().bindService());
    }

    private ListenerGroup start(ResponseLimits limits, ServerServiceDefinition service) {
        ListenOptions options =
                ListenOptions.of(List.of(ListenAddress.tcp("127.0.0.1", 0)), FakeServer.MAX_MESSAGE_BYTES);
        GrpcServerConfig grpc = new GrpcServerConfig(List.of(service), List.of(), List.of(), limits, Integer.MAX_VALUE);
        return ListenerGroup.start(options, ListenerProtocols.grpcOnly(grpc), loops);
    }

    private ManagedChannel dial() {
        ManagedChannel channel = FakeServer.dial(listener.port());
        channels.add(channel);
        return channel;
    }

    @AfterEach
    void close() throws InterruptedException {
        channels.forEach(ManagedChannel::shutdownNow);
        listener.stop(Duration.ZERO);
        loops.close();
        workers.shutdownNow();
    }

    @Test
    void responses_of_every_length_arrive_complete() throws Exception {
        ManagedChannel channel = dial();
        List<Integer> lengths = List.of(
                0,
                1,
                1000,
                ChunkedResponseWriter.CHUNK_BYTES - 20,
                ChunkedResponseWriter.CHUNK_BYTES,
                600_000,
                LONG_RESPONSE);
        List<Future<RangeResponse>> responses = new ArrayList<>();
        for (int length : lengths) {
            responses.add(KVGrpc.newFutureStub(channel).range(request(length)));
        }
        for (int i = 0; i < lengths.size(); i++) {
            assertThat(responses.get(i).get()).isEqualTo(response(lengths.get(i)));
        }
    }

    private static RangeRequest request(int length) {
        return RangeRequest.newBuilder().setLimit(length).build();
    }

    @Test
    void clients_that_do_not_read_cannot_block_others_and_are_cancelled() throws Exception {
        listener.stop(Duration.ZERO);
        listener = start(new ResponseLimits(
                new FairExecutor(workers, 100),
                new FairBudget(8 << 20),
                new FairBudget(64 << 20),
                Duration.ofSeconds(1)));
        ManagedChannel slowClient = dial();
        List<UnreadCall> unreadCalls = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            unreadCalls.add(new UnreadCall(slowClient));
        }
        assertThat(KVGrpc.newBlockingStub(dial()).range(request(LONG_RESPONSE))).isEqualTo(response(LONG_RESPONSE));

        // Each call has a timeout of its own, and would succeed if it were read before. The server cancels those that
        // it has begun to send, and refuses those that still wait for memory.
        unreadCalls.forEach(call -> call.whenRejected(cancelled::release));
        cancelled.acquire(unreadCalls.size());
        unreadCalls.forEach(UnreadCall::read);
        for (UnreadCall each : unreadCalls) {
            assertThat(each.ended.get().getCode()).isNotEqualTo(Status.Code.OK);
        }
        assertThat(KVGrpc.newBlockingStub(slowClient).range(request(LONG_RESPONSE)))
                .isEqualTo(response(LONG_RESPONSE));
    }

    @Test
    void a_write_whose_response_finds_no_memory_is_not_reported_as_rejected() throws Exception {
        listener.stop(Duration.ZERO);
        listener = start(new ResponseLimits(
                FairExecutor.direct(), new FairBudget(1 << 20), new FairBudget(64 << 20), Duration.ofSeconds(1)));
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(dial());
        assertThatThrownBy(() -> kv.range(request(LONG_RESPONSE)))
                .hasMessageContaining(EtcdError.TOO_MANY_REQUESTS.message());
        assertThatThrownBy(() -> kv.put(PutRequest.getDefaultInstance()))
                .hasMessageContaining(EtcdError.TIMEOUT.message());
    }

    @Test
    void grpc_does_not_repeat_a_write_that_was_evicted() throws Exception {
        AtomicInteger writes = new AtomicInteger();
        listener.stop(Duration.ZERO);
        ServerCallHandler<PutRequest, PutResponse> evicting = (call, headers) -> {
            writes.incrementAndGet();
            Transport transport = Http2Call.current().transport(call.getMethodDescriptor());
            transport.loop().execute(transport.reset());
            return new ServerCall.Listener<>() {};
        };
        listener = start(
                FakeServer.responseLimits(FairExecutor.direct()),
                ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                        .addMethod(KVGrpc.getPutMethod(), evicting)
                        .build());
        assertThatThrownBy(() -> KVGrpc.newBlockingStub(dial()).put(PutRequest.getDefaultInstance()))
                .hasMessageContaining("RST_STREAM");
        assertThat(writes).hasValue(1);
    }

    @Test
    void streams_of_ended_calls_are_reset_if_a_client_leaves_many_open() throws Exception {
        listener.stop(Duration.ZERO);
        listener = start(new ResponseLimits(
                FairExecutor.direct(), new FairBudget(1 << 20), new FairBudget(20L * GrpcRequestFilter.CALL_BYTES)));
        WireBytes calls = new WireBytes().http2();
        for (int stream = 1; stream < 100; stream += 2) {
            calls.call(stream, "/no.Such/Method");
        }
        try (RawConnection client = new RawConnection(listener.port())) {
            client.socket().getOutputStream().write(calls.bytes());
            DataInputStream frames = new DataInputStream(client.socket().getInputStream());
            for (int type = -1; type != WireBytes.RST_STREAM; ) {
                int lengthAndType = frames.readInt();
                frames.skipNBytes(5L + (lengthAndType >>> 8));
                type = lengthAndType & 0xff;
            }
        }
    }

    /** A response that is read while it is sent. */
    private record StreamedResponse(InputStream bytes, CountDownLatch closed) implements Closeable {
        @Override
        public void close() {
            closed.countDown();
        }
    }

    private static ServerServiceDefinition streaming(UnaryMethod<RangeRequest, StreamedResponse> ranges) {
        MethodDescriptor<RangeRequest, RangeResponse> method = KVGrpc.getRangeMethod();
        MethodDescriptor.Marshaller<StreamedResponse> responses = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(StreamedResponse response) {
                return response.bytes();
            }

            @Override
            public StreamedResponse parse(InputStream stream) {
                throw new UnsupportedOperationException();
            }
        };
        return ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                .addMethod(
                        method.toBuilder(method.getRequestMarshaller(), responses)
                                .build(),
                        ServerCalls.asyncUnaryCall(ranges))
                .build();
    }

    /** A stream that fails as Netty does when there is no native memory left. */
    private static final class FailingStream extends InputStream implements KnownLength {
        private final int lastBytes;
        private int left = LONG_RESPONSE;

        /** @param lastBytes how many bytes are left when it fails */
        FailingStream(int lastBytes) {
            this.lastBytes = lastBytes;
        }

        @Override
        public int available() {
            return left;
        }

        @Override
        public int read() {
            return 0;
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            if (length > 0 && left <= lastBytes) {
                throw new OutOfMemoryError("thrown by a test");
            }
            left -= length;
            return length;
        }
    }

    @Test
    void responses_that_fail_for_lack_of_memory_release_their_share() throws Exception {
        listener.stop(Duration.ZERO);
        listener = start(
                new ResponseLimits(
                        new FairExecutor(workers, 100),
                        new FairBudget(8 << 20),
                        new FairBudget(64 << 20),
                        Duration.ofSeconds(10)),
                streaming((request, responses) -> {
                    ((ServerCallStreamObserver<StreamedResponse>) responses).setOnCancelHandler(() -> {});
                    responses.onNext(
                            new StreamedResponse(new FailingStream((int) request.getLimit()), new CountDownLatch(1)));
                    responses.onCompleted();
                }));
        KVGrpc.KVBlockingStub client = KVGrpc.newBlockingStub(dial());
        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(() -> client.range(request(LONG_RESPONSE))).hasMessageContaining("sendMessage() failed");
            assertThatThrownBy(() -> client.range(request(LONG_RESPONSE / 2))).hasMessageContaining("INTERNAL");
        }
    }

    @Test
    void a_response_to_a_cancelled_call_is_closed() throws Exception {
        CompletableFuture<StreamObserver<StreamedResponse>> call = new CompletableFuture<>();
        listener.stop(Duration.ZERO);
        listener = start(FakeServer.responseLimits(new FairExecutor(workers, 100)), streaming((request, responses) -> {
            ((ServerCallStreamObserver<StreamedResponse>) responses).setOnCancelHandler(cancelled::release);
            call.complete(responses);
        }));
        Future<RangeResponse> givenUp = KVGrpc.newFutureStub(dial()).range(request(1));
        StreamObserver<StreamedResponse> responses = call.get();
        givenUp.cancel(true);
        cancelled.acquire();

        StreamedResponse late = new StreamedResponse(new ByteArrayInputStream(new byte[0]), new CountDownLatch(1));
        responses.onNext(late);
        responses.onCompleted();
        late.closed().await();
    }

    /** A call whose response the client doesn't read yet. */
    private static final class UnreadCall extends ClientCall.Listener<RangeResponse> {
        private final ClientCall<RangeRequest, RangeResponse> call;
        private final CompletableFuture<Status> ended = new CompletableFuture<>();

        UnreadCall(ManagedChannel channel) {
            call = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.sendMessage(request(LONG_RESPONSE));
            call.halfClose();
        }

        void whenRejected(Runnable action) {
            CompletableFuture<Void> unused = ended.thenAccept(status -> {
                if (String.valueOf(status.getDescription()).contains("too many requests")) {
                    action.run();
                }
            });
        }

        void read() {
            call.request(1);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            ended.complete(status);
        }
    }
}
