package dev.pharos.server.config.resources;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.server.config.ServerStartException;
import org.junit.jupiter.api.Test;

class FileBudgetTest {
    @Test
    void clients_get_most_of_the_default_limit() {
        FileBudget budget = new FileBudget(1024, 2);

        assertThat(budget.clients()).isGreaterThan(600);
        assertThat(budget.store()).isEqualTo(64);
        assertThat(budget.peers()).isEqualTo(64);
    }

    @Test
    void shares_never_exceed_the_limit() {
        for (long limit = 450; limit < 2_000_000; limit = limit * 3 / 2) {
            FileBudget budget = new FileBudget(limit, 8);
            long taken = budget.clients() + 2L * budget.store() + budget.peers() + budget.monitoring();
            assertThat(taken).as("of %d", limit).isLessThan(limit - 100);
        }
    }

    @Test
    void an_unlimited_process_has_maximum_shares() {
        FileBudget budget = new FileBudget(Long.MAX_VALUE, 8);

        assertThat(budget.clients()).isEqualTo(Integer.MAX_VALUE);
        assertThat(budget.store()).isEqualTo(4096);
    }

    @Test
    void a_limit_too_low_for_a_few_clients_is_rejected() {
        assertThatThrownBy(() -> new FileBudget(256, 2).requireEnough())
                .isInstanceOf(ServerStartException.class)
                .hasMessageContaining("256")
                .hasMessageContaining("at least 408");
        assertThatCode(() -> new FileBudget(408, 2).requireEnough()).doesNotThrowAnyException();
    }
}
