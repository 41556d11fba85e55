package dev.pharos.server.network.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Tenant;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReceiveBudgetTest {
    private static final int KIB = 1024;

    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final List<Long> rejections = new ArrayList<>();
    private final ReceiveBudget budget = new ReceiveBudget(new FairBudget(100 * KIB), rejections::add);

    /** Drops its data when it is refused, as every connection must. */
    private final class Connection {
        private final ReceiveAccount account;
        private int rejected;

        Connection() {
            this("client");
        }

        Connection(String user) {
            this(new Tenant(Tenant.Kind.USER, user));
        }

        Connection(Tenant tenant) {
            account = budget.open(tenant, loop::add, this::drop);
        }

        Connection buffers(int bytes) {
            account.setHeldBytes(bytes);
            return this;
        }

        private void drop() {
            rejected++;
            account.setHeldBytes(0);
        }
    }

    private void runLoop() {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }

    @Test
    void small_messages_are_not_counted() {
        new Connection().buffers(ReceiveBudget.UNCOUNTED_BYTES);
        assertThat(budget.heldBytes()).isZero();
    }

    @Test
    void complete_messages_are_no_longer_counted() {
        Connection first = new Connection().buffers(10 * KIB);
        Connection second = new Connection().buffers(20 * KIB);
        assertThat(budget.heldBytes()).isEqualTo(30 * KIB);
        first.buffers(0);
        second.buffers(1);
        assertThat(budget.heldBytes()).isZero();
    }

    @Test
    void the_connection_that_buffers_the_most_is_refused() {
        Connection large = new Connection().buffers(60 * KIB);
        Connection middling = new Connection().buffers(30 * KIB);
        Connection small = new Connection().buffers(11 * KIB);
        assertThat(large.rejected).isZero();
        runLoop();
        assertThat(List.of(large.rejected, middling.rejected, small.rejected)).containsExactly(1, 0, 0);
        assertThat(budget.heldBytes()).isEqualTo(41 * KIB);
        assertThat(rejections).containsExactly(60L * KIB);
    }

    @Test
    void the_tenant_that_buffers_the_most_is_refused_although_its_connections_are_small() {
        List<Connection> greedy = Stream.generate(() -> new Connection("greedy").buffers(10 * KIB))
                .limit(8)
                .toList();
        Connection modest = new Connection("modest").buffers(30 * KIB);
        runLoop();
        assertThat(modest.rejected).isZero();
        assertThat(greedy).anyMatch(connection -> connection.rejected > 0);
    }

    @Test
    void a_message_beyond_the_whole_budget_is_rejected_immediately() {
        Connection small = new Connection().buffers(10 * KIB);
        Connection large = new Connection().buffers(95 * KIB);
        assertThat(List.of(small.rejected, large.rejected)).containsExactly(0, 1);
        runLoop();
        assertThat(List.of(small.rejected, large.rejected)).containsExactly(0, 1);
    }

    @Test
    void slow_event_loops_do_not_let_the_budget_grow() {
        for (int i = 0; i < 100; i++) {
            new Connection().buffers(20 * KIB);
        }
        assertThat(budget.heldBytes()).isLessThanOrEqualTo(150 * KIB);
        runLoop();
        assertThat(budget.heldBytes()).isLessThanOrEqualTo(100 * KIB);
    }

    @Test
    void a_small_tenant_is_not_refused_in_place_of_a_flood_on_a_slow_event_loop() {
        for (int i = 0; i < 100; i++) {
            new Connection(new Tenant(Tenant.Kind.UNIDENTIFIED, "address" + i)).buffers(5 * KIB);
        }
        Connection modest = new Connection("modest").buffers(5 * KIB);
        runLoop();
        assertThat(modest.rejected).isZero();
    }

    @Test
    void many_small_tenants_do_not_let_the_budget_grow() {
        for (int i = 0; i < 100; i++) {
            new Connection("small" + i).buffers(5 * KIB);
        }
        assertThat(budget.heldBytes()).isLessThan(165 * KIB);
    }

    @Test
    void a_late_rejection_has_no_effect() {
        Connection large = new Connection().buffers(90 * KIB);
        new Connection().buffers(20 * KIB);
        large.buffers(0);
        runLoop();
        assertThat(large.rejected).isZero();
        large.buffers(50 * KIB);
        runLoop();
        assertThat(large.rejected).isZero();
    }

    @Test
    void only_its_abandoned_requests_make_an_address_exceed_their_share() {
        FairBudget pool = new FairBudget(1000 * KIB);
        ReceiveBudget pooled =
                new ReceiveBudget(budget.memory(), new FairBudget(pool, 100 * KIB, 0, tenant -> {}), bytes -> {});
        SocketAddress balancer = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        FairBudget connections = new FairBudget(pool, 1000 * KIB, 0, tenant -> {});
        connections
                .open(new Tenant(Tenant.Kind.CONNECTIONS, Tenant.of(balancer).toString()))
                .charge(750 * KIB);

        new Connection().buffers(99 * KIB);

        pooled.openAbandoned(balancer).charge(13 * KIB);
        assertThat(pooled.hasTooManyAbandoned(balancer)).isFalse();

        pooled.openAbandoned(balancer).charge(60 * KIB);
        assertThat(pooled.hasTooManyAbandoned(balancer)).isTrue();
    }
}
