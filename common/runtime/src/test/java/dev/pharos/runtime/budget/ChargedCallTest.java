package dev.pharos.runtime.budget;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ChargedCallTest {
    private static final int CAPACITY = 1 << 20;
    private static final Tenant USER = new Tenant(Tenant.Kind.USER, "user");

    private final HeapBudget heap = new HeapBudget(4 * CAPACITY);
    private final ChargedCall.Budgets budgets = new ChargedCall.Budgets(
            heap.share("calls", CAPACITY),
            new FairBudget(CAPACITY),
            heap.share("closed-connections", CAPACITY),
            new FairBudget(CAPACITY),
            bytes -> (Integer) bytes);
    private final Channel connection = new EmbeddedChannel();
    private final Queue<Runnable> checks = new ArrayDeque<>();
    private final ScheduledThreadPoolExecutor loop = new ScheduledThreadPoolExecutor(1) {
        @Override
        public ScheduledFuture<?> schedule(Runnable check, long delay, TimeUnit unit) {
            checks.add(check);
            return super.schedule(() -> {}, 1, TimeUnit.DAYS);
        }
    };

    @AfterEach
    void stop() {
        loop.shutdownNow();
    }

    /** Returns whether a call of a tenant is admitted. It stays open. */
    private boolean admit(Rpc rpc, Object request) {
        MethodDescriptor<?, ?> method = KVGrpc.getTxnMethod().toBuilder()
                .setFullMethodName(rpc.fullName())
                .build();
        ChargedCall<?, ?> call =
                new ChargedCall<>(callOf(method), USER, budgets, new ChargedCall.Transport(connection, loop, null));
        return call.tryAdmit(new Metadata()) && call.tryHoldRequest(1000, () -> rpc.releases(request));
    }

    private static <Q, A> ServerCall<Q, A> callOf(MethodDescriptor<Q, A> method) {
        return new ForwardingServerCall.SimpleForwardingServerCall<Q, A>(null) {
            @Override
            public MethodDescriptor<Q, A> getMethodDescriptor() {
                return method;
            }

            @Override
            public String getAuthority() {
                return "";
            }
        };
    }

    private long fillWith(Rpc rpc) {
        return IntStream.range(0, CAPACITY).takeWhile(i -> admit(rpc, "")).count();
    }

    @Test
    void waiting_calls_leave_room_for_the_other_calls_of_their_connection() {
        assertThat(fillWith(Rpc.AWAIT_TURN)).isGreaterThan(100);
        assertThat(fillWith(Rpc.RANGE)).isGreaterThan(10);
    }

    @Test
    void only_releases_use_the_reserve_when_the_share_is_full() {
        budgets.calls().open(USER).charge(CAPACITY);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        txn.addSuccessBuilder().getRequestPutBuilder();
        assertThat(admit(Rpc.PUT, "")).isFalse();
        assertThat(admit(Rpc.TXN, txn.build())).isFalse();

        txn.addSuccessBuilder().getRequestDeleteRangeBuilder();
        assertThat(admit(Rpc.TXN, txn.build())).isTrue();
        assertThat(List.of(Rpc.UNLOCK, Rpc.RESIGN, Rpc.DELETE_RANGE, Rpc.LEASE_REVOKE))
                .allMatch(rpc -> admit(rpc, ""));
        assertThat(fillWith(Rpc.RELEASE)).isBetween(100L, 200L);
    }

    /** A stream whose responses are their own sizes, and whose client reads when the test says so. */
    private final class Stream extends ServerCall<Object, Object> {
        final ChargedCall<Object, Object> call;
        final Listener<Object> grpc;
        boolean hasUnsent;
        boolean isReset;
        int wakeUps;

        Stream(String user) {
            this(user, new EmbeddedChannel());
        }

        Stream(String user, @Nullable Channel connection) {
            Tenant tenant = new Tenant(Tenant.Kind.USER, user);
            call = new ChargedCall<>(
                    this, tenant, budgets, new ChargedCall.Transport(connection, loop, () -> isReset = true));
            assertThat(call.tryAdmit(new Metadata())).isTrue();
            grpc = call.listen(new Listener<>() {
                @Override
                public void onReady() {
                    wakeUps++;
                }
            });
        }

        void read() {
            hasUnsent = false;
            grpc.onReady();
        }

        @Override
        public boolean isReady() {
            return !hasUnsent;
        }

        @Override
        public void sendMessage(Object bytes) {
            hasUnsent = true;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        // Only the type of the method is used.
        @SuppressWarnings("unchecked")
        public MethodDescriptor<Object, Object> getMethodDescriptor() {
            return (MethodDescriptor<Object, Object>) (MethodDescriptor<?, ?>) WatchGrpc.getWatchMethod();
        }
    }

    private void runChecks(int rounds) {
        for (int round = 0; round < rounds; round++) {
            for (int due = checks.size(); due > 0; due--) {
                checks.remove().run();
            }
        }
    }

    @Test
    void streams_wait_while_their_tenant_has_too_much_unread_and_others_go_on() {
        Stream slow = new Stream("greedy");
        Stream waiting = new Stream("greedy");
        slow.call.sendMessage(2 * CAPACITY);

        assertThat(waiting.call.isReady()).isFalse();
        assertThat(new Stream("modest").call.isReady()).isTrue();
        runChecks(3);
        assertThat(waiting.wakeUps).isZero();

        slow.read();
        runChecks(3);
        assertThat(waiting.wakeUps).isOne();
        assertThat(budgets.unsent().usedBytes()).isZero();
    }

    @Test
    void a_stream_that_stays_unread_is_reset_only_if_its_tenant_needs_the_memory() {
        Stream modest = new Stream("modest");
        modest.call.sendMessage(CAPACITY / 20);
        Stream finished = new Stream("greedy");
        finished.call.sendMessage(CAPACITY / 4 * 3);
        finished.call.close(Status.OK, new Metadata());

        runChecks(30);
        assertThat(finished.isReset).isFalse();
        runChecks(10);
        assertThat(finished.isReset).isTrue();
        assertThat(modest.isReset).isFalse();
    }

    private Stream cancelDuringWork(@Nullable Channel connection) {
        Stream stream = new Stream(USER.name(), connection);
        stream.call.retain();
        stream.grpc.onCancel();
        return stream;
    }

    @Test
    void cancelled_calls_pay_once_for_the_closed_connection_that_they_keep() {
        Stream first = cancelDuringWork(connection);
        assertThat(budgets.closedConnections().usedBytes()).isZero();

        connection.close().syncUninterruptibly();
        Stream second = cancelDuringWork(connection);
        first.call.release();
        assertThat(budgets.closedConnections().usedBytes()).isEqualTo(ClosedConnectionCharge.CONNECTION_BYTES);

        second.call.release();
        assertThat(budgets.closedConnections().usedBytes()).isZero();
    }

    @Test
    void a_call_pays_for_a_connection_that_was_closed_before_its_cancellation_or_its_start() {
        connection.close().syncUninterruptibly();
        cancelDuringWork(connection);
        cancelDuringWork(null);

        assertThat(budgets.closedConnections().usedBytes()).isEqualTo(2L * ClosedConnectionCharge.CONNECTION_BYTES);
    }

    @Test
    void closed_connections_block_only_the_calls_of_their_own_tenant() {
        // These exceed a tenant's share of the pool, too, which is two thirds.
        long connections = heap.capacityBytes() / 4 * 3 / ClosedConnectionCharge.CONNECTION_BYTES;
        List<Channel> fleet = LongStream.range(0, connections)
                .<Channel>mapToObj(i -> new EmbeddedChannel())
                .toList();
        fleet.forEach(this::cancelDuringWork);
        fleet.forEach(open -> open.close().syncUninterruptibly());

        assertThat(admit(Rpc.PUT, "")).isFalse();
        assertThat(List.of(Rpc.UNLOCK, Rpc.LEASE_KEEP_ALIVE)).allMatch(rpc -> admit(rpc, ""));
        assertThat(new Stream("other").call.keepsTooManyConnections()).isFalse();
    }

    @Test
    void charges_end_with_the_call_and_with_the_work_that_outlives_it() {
        Stream stream = new Stream("user");
        assertThat(stream.call.tryHoldRequest(CAPACITY, () -> false)).isFalse();
        assertThat(stream.call.tryHoldRequest(CAPACITY / 4, () -> false)).isTrue();
        stream.call.sendMessage(1);
        stream.call.retain();

        stream.grpc.onCancel();
        assertThat(budgets.unsent().usedBytes()).isZero();
        assertThat(budgets.calls().usedBytes()).isGreaterThan(CAPACITY / 4);

        stream.call.release();
        assertThat(budgets.calls().usedBytes()).isZero();
    }
}
