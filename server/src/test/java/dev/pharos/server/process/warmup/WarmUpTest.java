package dev.pharos.server.process.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.network.GrpcServerConfig;
import dev.pharos.server.network.ListenerProtocols;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPipeline;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WarmUpTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void every_type_of_call_is_made_several_times_and_the_target_is_closed() throws Exception {
        CountingTarget target = new CountingTarget();

        WarmUp.start(() -> target, TIMEOUT).await();

        assertThat(target.calls)
                .containsOnlyKeys(
                        "etcdserverpb.KV/Put",
                        "etcdserverpb.KV/Range",
                        "etcdserverpb.KV/Txn",
                        "etcdserverpb.Lease/LeaseGrant",
                        "etcdserverpb.Lease/LeaseKeepAlive",
                        "etcdserverpb.Watch/Watch")
                .allSatisfy((method, number) -> assertThat(number).isGreaterThan(1));
        assertThat(target.closed.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void a_failed_warm_up_does_not_delay_the_start() throws Exception {
        long started = System.nanoTime();

        WarmUp.start(
                        () -> {
                            throw new IllegalStateException("there is no target");
                        },
                        TIMEOUT)
                .await();

        assertThat(Duration.ofNanos(System.nanoTime() - started)).isLessThan(TIMEOUT);
    }

    @Test
    void a_warm_up_that_hangs_is_cancelled() throws Exception {
        HangingTarget target = new HangingTarget();

        WarmUp.start(() -> target, Duration.ofMillis(100)).await();

        assertThat(target.closed.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    private static void closeConnection(ChannelPipeline pipeline) {
        ChannelFuture unused = pipeline.channel().close();
    }

    private static final class CountingTarget implements WarmUpTarget {
        private final Map<String, Integer> calls = new ConcurrentHashMap<>();
        private final CountDownLatch closed = new CountDownLatch(1);

        @Override
        public ListenerProtocols protocols() {
            ServerInterceptor counter = new ServerInterceptor() {
                @Override
                public <Q, A> ServerCall.Listener<Q> interceptCall(
                        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                    calls.merge(call.getMethodDescriptor().getFullMethodName(), 1, Integer::sum);
                    return next.startCall(call, headers);
                }
            };
            GrpcServerConfig grpc = new GrpcServerConfig(StubServices.definitions(), List.of(counter));
            return ListenerProtocols.both(grpc, WarmUpTest::closeConnection);
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }

    /** A target that never responds. */
    private static final class HangingTarget implements WarmUpTarget {
        private final CountDownLatch closed = new CountDownLatch(1);

        @Override
        public ListenerProtocols protocols() {
            return ListenerProtocols.httpOnly(pipeline -> {});
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }
}
