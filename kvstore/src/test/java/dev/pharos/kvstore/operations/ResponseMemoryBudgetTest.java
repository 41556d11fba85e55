package dev.pharos.kvstore.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.ResponseMemoryBudget.MemoryReservation;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Tenant;
import org.junit.jupiter.api.Test;

class ResponseMemoryBudgetTest {
    private static final long MIB = 1 << 20;

    private final ResponseMemoryBudget budget = new ResponseMemoryBudget(
            new FairBudget(18 * MIB), new FairBudget(new FairBudget(18 * MIB).maxChargeBytes() / 6));

    @Test
    void a_response_holds_its_memory_until_it_is_built_and_sent() {
        MemoryReservation sent = taking(6 * MIB);
        sent.responseBuilt();
        assertThat(budget.usedBytes()).isEqualTo(6 * MIB);
        sent.responseSent();
        assertThat(budget.usedBytes()).isZero();

        MemoryReservation cancelled = taking(6 * MIB);
        cancelled.responseSent();
        assertThat(budget.usedBytes()).isEqualTo(6 * MIB);
        cancelled.responseBuilt();
        cancelled.responseBuilt();
        cancelled.responseSent();
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void responses_above_the_free_memory_or_the_capacity_are_rejected() {
        taking(6 * MIB);

        assertThatThrownBy(() -> taking(6 * MIB))
                .isInstanceOf(RequestRejectedException.class)
                .hasMessageContaining("too many requests");
        assertThatThrownBy(() -> taking(11 * MIB))
                .isInstanceOf(RequestRejectedException.class)
                .hasMessageContaining("too large");
        assertThat(budget.usedBytes()).isEqualTo(6 * MIB);
    }

    @Test
    void large_responses_leave_room_for_small_ones() {
        taking(10 * MIB);
        taking(ResponseMemoryBudget.SMALL_BYTES);

        assertThatThrownBy(() -> taking(ResponseMemoryBudget.SMALL_BYTES + 1))
                .isInstanceOf(RequestRejectedException.class);
    }

    @Test
    void the_largest_response_leaves_room_for_another_tenant() {
        taking(10 * MIB);

        assertThat(budget.reserve(new Tenant(Tenant.Kind.USER, "other")).tryAcquire(10 * MIB))
                .isFalse();
        assertThat(budget.reserve(new Tenant(Tenant.Kind.USER, "other")).tryAcquire(2 * MIB))
                .isTrue();
    }

    @Test
    void a_response_that_outgrows_its_estimate_is_charged_if_there_is_room() {
        assertThat(taking(1).tryCover(6 * MIB)).isTrue();
        assertThat(budget.usedBytes()).isEqualTo(6 * MIB);
        assertThat(taking(1).tryCover(6 * MIB)).isFalse();
    }

    private MemoryReservation taking(long bytes) {
        MemoryReservation reservation = budget.reserve(Tenant.SERVER);
        reservation.acquire(bytes);
        return reservation;
    }
}
