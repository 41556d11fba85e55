package dev.pharos.server.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Multiplexing;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.pharospb.AnswerBatch;
import dev.pharos.wire.proto.pharospb.Call;
import dev.pharos.wire.proto.pharospb.CallBatch;
import dev.pharos.wire.proto.pharospb.CallsGrpc;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Responses that cannot be encoded, because direct memory is exhausted. */
final class MultiplexStreamTest {
    private static final CallBatch PUT = CallBatch.newBuilder()
            .addCalls(Call.newBuilder().setId(1).setMethod("put"))
            .build();

    private final EmbeddedChannel channel = new EmbeddedChannel(new ChannelInboundHandlerAdapter());
    private final FairBudget budget = new FairBudget(1 << 20);
    private final List<Integer> answerCodes = new ArrayList<>();
    private final List<Status.Code> streamCodes = new ArrayList<>();

    @Test
    void a_short_response_fails_only_its_call() {
        respondWith(10);

        assertThat(answerCodes).containsExactly(Status.Code.INTERNAL.value());
        assertThat(streamCodes).isEmpty();
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void a_long_response_ends_the_stream_because_its_batch_is_lost() {
        assertThatThrownBy(() -> respondWith(2 * Multiplexing.BATCH_BYTES)).isInstanceOf(OutOfMemoryError.class);

        assertThat(streamCodes).containsExactly(Status.Code.INTERNAL);
        assertThat(budget.usedBytes()).isZero();
    }

    private void respondWith(int bytes) {
        List<ServerCall<?, Integer>> calls = new ArrayList<>();
        var method =
                KVGrpc.getPutMethod().toBuilder(KVGrpc.getPutMethod().getRequestMarshaller(), new FailingMarshaller());
        var put = ServerMethodDefinition.create(method.build(), (call, headers) -> {
            calls.add(call);
            return new ServerCall.Listener<>() {};
        });
        Http2Call http2 = new Http2Call(null, channel.pipeline().firstContext(), 1);
        new MultiplexStream(new Client(), new Metadata(), Map.of("put", put), List.of(), http2, budget, ended -> {})
                .onMessage(PUT);
        channel.runPendingTasks();
        calls.get(0).sendMessage(bytes);
        calls.get(0).close(Status.OK, new Metadata());
        channel.runPendingTasks();
    }

    private static final class FailingMarshaller implements MethodDescriptor.Marshaller<Integer> {
        @Override
        public InputStream stream(Integer bytes) {
            return new FailingResponse(bytes);
        }

        @Override
        public Integer parse(InputStream stream) {
            throw new UnsupportedOperationException();
        }
    }

    private static final class FailingResponse extends ByteArrayInputStream implements KnownLength {
        FailingResponse(int bytes) {
            super(new byte[bytes]);
        }

        @Override
        public synchronized int read(byte[] target, int offset, int length) {
            throw new OutOfMemoryError("planted");
        }
    }

    private final class Client extends ServerCall<CallBatch, AnswerBatch> {
        @Override
        public void sendMessage(AnswerBatch batch) {
            batch.getAnswersList().forEach(answer -> answerCodes.add(answer.getCode()));
        }

        @Override
        public void close(Status status, Metadata trailers) {
            streamCodes.add(status.getCode());
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<CallBatch, AnswerBatch> getMethodDescriptor() {
            return CallsGrpc.getMultiplexMethod();
        }
    }
}
