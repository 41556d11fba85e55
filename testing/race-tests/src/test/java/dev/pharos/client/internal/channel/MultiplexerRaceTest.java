package dev.pharos.client.internal.channel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.pharos.client.internal.channel.Multiplexer.MultiplexedCall;
import dev.pharos.races.ManualEventLoop;
import dev.pharos.races.Race;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.pharospb.CallBatch;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("nightly")
class MultiplexerRaceTest {
    private static final RpcRequest<?, ?> PUT =
            RpcRequest.of(KVGrpc.getPutMethod(), PutRequest.getDefaultInstance(), RpcRequest.UNLIMITED);

    @Test
    void a_call_that_starts_while_a_batch_is_sent_is_also_sent() {
        Race.explore(500, () -> {
            Connection connection = new Connection();
            connection.startCall();

            return new Race(connection.loop::runTasks, connection::startCall, () -> {
                connection.loop.runTasks();
                assertEquals(2, connection.sentCalls);
            });
        });
    }

    @Test
    void a_call_that_starts_while_the_stream_breaks_is_declined_once() {
        Race.explore(500, () -> {
            Connection connection = new Connection();

            return new Race(
                    connection::startCall,
                    () -> connection.multiplexer.onClose(Status.UNAVAILABLE, new Metadata()),
                    () -> assertEquals(1, connection.declinedCalls.get()));
        });
    }

    /** A multiplexer whose server has accepted the stream and never responds. */
    private static final class Connection extends Channel implements Multiplexer.Receiver {
        final ManualEventLoop loop = new ManualEventLoop();
        final Multiplexer multiplexer = new Multiplexer(this, ClusterChannel.NO_TOKEN, loop, Integer.MAX_VALUE);
        final AtomicInteger declinedCalls = new AtomicInteger();
        int sentCalls;

        Connection() {
            multiplexer.onHeaders(new Metadata());
        }

        void startCall() {
            MultiplexedCall call =
                    multiplexer.tryStart(PUT, ClusterChannel.NO_TOKEN, LeaderRequirement.NOT_REQUIRED, this);
            if (call == null) {
                onDeclined();
            }
        }

        @Override
        public void onDeclined() {
            declinedCalls.incrementAndGet();
        }

        @Override
        public void onResponse(ByteString response) {
            throw new AssertionError("unexpected response");
        }

        @Override
        public void onFailure(Status status, String explanation) {
            throw new AssertionError(status);
        }

        @Override
        public String authority() {
            return "member";
        }

        @Override
        public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
            return new ClientCall<>() {
                @Override
                public void sendMessage(Q batch) {
                    sentCalls += ((CallBatch) batch).getCallsCount();
                }

                @Override
                public void start(Listener<A> listener, Metadata headers) {}

                @Override
                public void request(int messages) {}

                @Override
                public void cancel(String message, Throwable cause) {}

                @Override
                public void halfClose() {}
            };
        }
    }
}
