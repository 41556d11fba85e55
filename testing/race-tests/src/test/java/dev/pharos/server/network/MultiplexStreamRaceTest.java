package dev.pharos.server.network;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pharos.races.ManualEventLoop;
import dev.pharos.races.Race;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.pharospb.AnswerBatch;
import dev.pharos.wire.proto.pharospb.Call;
import dev.pharos.wire.proto.pharospb.CallBatch;
import dev.pharos.wire.proto.pharospb.CallsGrpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.local.LocalChannel;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
class MultiplexStreamRaceTest {
    private static final CallBatch PUT = CallBatch.newBuilder()
            .addCalls(Call.newBuilder().setId(1).setMethod("put"))
            .build();
    private static final CallBatch CANCELLATION =
            CallBatch.newBuilder().addCalls(Call.newBuilder().setId(1)).build();

    @Test
    void a_call_that_ends_while_the_loop_sends_is_answered() {
        Race.explore(200, () -> {
            Connection connection = new Connection();

            return new Race(connection::startCall, connection.loop::runTasks, connection::endCall, () -> {
                connection.loop.runTasks();
                assertEquals(1, connection.sentAnswers);
            });
        });
    }

    @Test
    void a_call_that_ends_while_it_is_cancelled_releases_its_memory() {
        Race.explore(200, () -> {
            Connection connection = new Connection();

            return new Race(
                    connection::startCall, connection::endCall, () -> connection.stream.onMessage(CANCELLATION), () -> {
                        connection.loop.runTasks();
                        assertEquals(0, connection.budget.usedBytes());
                    });
        });
    }

    /** A stream whose client reads all answers, and whose service keeps a call open until {@link #endCall}. */
    private static final class Connection extends ServerCall<CallBatch, AnswerBatch> {
        final ManualEventLoop loop = new ManualEventLoop();
        final FairBudget budget = new FairBudget(1 << 20);
        final MultiplexStream stream;
        int sentAnswers;
        private ServerCall<?, ?> openCall;

        Connection() {
            var put = ServerMethodDefinition.create(KVGrpc.getPutMethod(), (call, headers) -> {
                openCall = call;
                return new Listener<>() {};
            });
            Http2Call http2 = new Http2Call(null, newContext(), 1);
            stream = new MultiplexStream(
                    this, new Metadata(), Map.of("put", put), List.of(), http2, budget, ended -> {});
        }

        private ChannelHandlerContext newContext() {
            LocalChannel channel = new LocalChannel() {
                @Override
                public EventLoop eventLoop() {
                    return loop;
                }
            };
            return channel.pipeline()
                    .addLast("stream", new ChannelInboundHandlerAdapter())
                    .firstContext();
        }

        /** Must not run in the setup, where the real clock could end the stream's time slice. */
        void startCall() {
            stream.onMessage(PUT);
        }

        void endCall() {
            openCall.close(Status.OK, new Metadata());
        }

        @Override
        public void sendMessage(AnswerBatch batch) {
            sentAnswers += batch.getAnswersCount();
        }

        @Override
        public void close(Status status, Metadata trailers) {
            throw new AssertionError(status);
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
