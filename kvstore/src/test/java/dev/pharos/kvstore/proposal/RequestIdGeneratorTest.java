package dev.pharos.kvstore.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.proposal.Proposer.RequestIdGenerator;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequestIdGeneratorTest {
    private static final long MEMBER = 0x8e9e05c52164694dL;
    private static final long NOW = 1_790_000_000_000L;

    @Test
    void ids_are_unique() {
        RequestIdGenerator ids = new RequestIdGenerator(MEMBER, NOW);
        Set<Long> seen = new HashSet<>();
        for (int i = 0; i < 100_000; i++) {
            seen.add(ids.nextId());
        }

        assertThat(seen).hasSize(100_000);
    }

    @Test
    void ids_are_unique_across_restarts() {
        RequestIdGenerator earlier = new RequestIdGenerator(MEMBER, NOW);
        long last = 0;
        for (int i = 0; i < 1_000 * 256; i++) {
            last = earlier.nextId();
        }

        assertThat(new RequestIdGenerator(MEMBER, NOW + 1_000).nextId()).isGreaterThan(last);
    }

    @Test
    void ids_of_different_members_are_different() {
        assertThat(new RequestIdGenerator(1, NOW).nextId() >>> 48).isEqualTo(1);
        assertThat(new RequestIdGenerator(2, NOW).nextId() >>> 48).isEqualTo(2);
    }

    @Test
    void ids_for_clients_are_positive() {
        RequestIdGenerator ids = new RequestIdGenerator(-1, NOW);

        assertThat(ids.nextId()).isNegative();
        assertThat(ids.nextPositiveId()).isPositive();
    }
}
