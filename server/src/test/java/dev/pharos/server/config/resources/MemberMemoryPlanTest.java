package dev.pharos.server.config.resources;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.runtime.budget.HeapBudget;
import org.junit.jupiter.api.Test;

class MemberMemoryPlanTest {
    private static final int MESSAGE_BYTES = 2 << 20;

    @Test
    void the_plan_is_consistent_for_every_heap_that_a_member_accepts() {
        for (long mebibytes = 96; mebibytes <= 65_536; mebibytes += 1 + mebibytes / 16) {
            HeapBudget.Part total = new MemberMemoryPlan(mebibytes << 20, MESSAGE_BYTES)
                    .budget()
                    .parts()
                    .get(0);

            assertThat(total.limitBytes()).isLessThan(mebibytes << 20);
        }
    }

    @Test
    void a_smaller_heap_is_rejected_with_advice() {
        assertThatThrownBy(() -> new MemberMemoryPlan(95 << 20, MESSAGE_BYTES)).hasMessageContaining("PHAROS_HEAP");
    }
}
