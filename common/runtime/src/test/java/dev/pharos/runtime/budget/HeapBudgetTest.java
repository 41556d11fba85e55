package dev.pharos.runtime.budget;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class HeapBudgetTest {
    private static final long MIB = 1 << 20;

    /** Has a capacity of just under 64 MiB. */
    private final HeapBudget heap = new HeapBudget(64 * MIB / 85 * 100);

    private final AtomicLong keyBytes = new AtomicLong();
    private final List<FairBudget> parts = List.of(heap.share("calls", 60 * MIB), heap.share("pages", 60 * MIB));
    private final List<String> evicted = new ArrayList<>();
    private final List<Account> dying = new ArrayList<>();

    /** Opens accounts of 64 KiB until one is rejected, or until there are enough. */
    private int fill(String user, FairBudget part, int limit) {
        for (int count = 0; count < limit; count++) {
            Account account = part.open(new Tenant(Tenant.Kind.USER, user));
            account.evictableBy(() -> {
                evicted.add(user);
                dying.add(account);
            });
            if (!account.tryCharge(64 << 10)) {
                return count;
            }
        }
        return limit;
    }

    private long total() {
        return heap.parts().get(0).usedBytes().getAsLong();
    }

    @Test
    void the_parts_together_stay_within_the_capacity_and_leave_room_for_a_small_tenant() {
        for (int tenant = 0; tenant < 20; tenant++) {
            for (FairBudget part : parts) {
                fill("greedy" + tenant, part, Integer.MAX_VALUE);
            }
        }

        assertThat(total()).isBetween(56 * MIB, 64 * MIB);
        assertThat(parts.get(0).open(new Tenant(Tenant.Kind.USER, "modest")).tryCharge(16 << 10))
                .isTrue();
    }

    /** Charges connections, which are never rejected. */
    private void connect(Tenant tenant, int count) {
        for (int i = 0; i < count; i++) {
            parts.get(1)
                    .open(tenant)
                    .evictableBy(() -> evicted.add(tenant.name()))
                    .charge(16 << 10);
        }
    }

    @Test
    void memory_that_was_never_admitted_leaves_others_a_share_or_is_evicted() {
        for (int i = 0; i < 3800; i++) {
            connect(new Tenant(Tenant.Kind.UNIDENTIFIED, "attacker"), 1);
        }
        heap.rebalance();

        assertThat(evicted).isEmpty();
        assertThat(fill("modest", parts.get(0), 8)).isEqualTo(8);
    }

    @Test
    void a_tenant_gets_its_minimum_while_strangers_have_overdrawn_the_pool() {
        connect(new Tenant(Tenant.Kind.UNIDENTIFIED, "attacker"), 5000);
        assertThat(fill("before the eviction", parts.get(0), 8)).isEqualTo(2);

        heap.rebalance();

        assertThat(fill("during the eviction", parts.get(0), 8)).isEqualTo(2);
        assertThat(evicted).containsOnly("attacker");
    }

    @Test
    void a_tenant_gets_its_minimum_when_the_pool_has_shrunk_below_its_use() {
        heap.measure("keys", 40 * MIB, keyBytes::get);
        fill("greedy", parts.get(0), Integer.MAX_VALUE);
        keyBytes.set(40 * MIB);
        heap.rebalance();

        assertThat(fill("modest", parts.get(0), 8)).isEqualTo(2);
    }

    @Test
    void the_minimum_grows_with_the_heap() {
        HeapBudget large = new HeapBudget(16_384 * MIB);
        large.share("requests", MIB).open(Tenant.SERVER).charge(large.capacityBytes());

        assertThat(fill("modest", large.share("calls", 8192 * MIB), 100)).isEqualTo(64);
    }

    /** Lets 5,000 tenants ask for 16 KiB each, and returns the bytes that they got. */
    private long admitCrowd(String name) {
        long before = total();
        for (int i = 0; i < 5000; i++) {
            parts.get(i % 2).open(new Tenant(Tenant.Kind.USER, name + i)).tryCharge(16 << 10);
        }
        return total() - before;
    }

    @Test
    void small_tenants_add_a_limited_amount_each_time_that_the_pool_is_overdrawn() {
        Account flood = heap.share("requests", 80 * MIB).open(new Tenant(Tenant.Kind.UNIDENTIFIED, "attacker"));
        for (String crowd : List.of("first", "second", "third")) {
            flood.charge(70 * MIB);
            assertThat(admitCrowd(crowd)).isBetween(MIB, 2 * MIB);
            flood.release(70 * MIB);
        }
    }

    @Test
    void small_tenants_alone_cannot_overdraw_the_pool() {
        assertThat(admitCrowd("small")).isBetween(63 * MIB, heap.capacityBytes());
    }

    @Test
    void strangers_with_many_addresses_are_evicted_as_one_tenant() {
        fill("modest", parts.get(0), 64);
        for (int address = 0; address < 4000; address++) {
            connect(new Tenant(Tenant.Kind.UNIDENTIFIED, "address" + address), 1);
        }

        heap.rebalance();

        assertThat(evicted).contains("address3999").doesNotContain("modest", "address0");
    }

    @Test
    void a_small_tenant_is_not_evicted_in_place_of_memory_that_cannot_be() {
        fill("modest", parts.get(0), 2);
        parts.get(1).open(new Tenant(Tenant.Kind.USER, "greedy")).charge(62 * MIB);

        heap.rebalance();

        assertThat(evicted).isEmpty();
    }

    @Test
    void growing_state_evicts_the_largest_tenant_once_and_spares_the_small_one() {
        heap.measure("keys", 40 * MIB, keyBytes::get);
        fill("modest", parts.get(0), 16);
        parts.forEach(part -> fill("greedy", part, Integer.MAX_VALUE));
        heap.rebalance();
        assertThat(evicted).isEmpty();

        keyBytes.set(40 * MIB);
        heap.rebalance();
        int firstRound = evicted.size();
        heap.rebalance();
        dying.forEach(Account::close);

        assertThat(evicted).hasSize(firstRound).containsOnly("greedy");
        assertThat(total()).isBetween(56 * MIB, 64 * MIB);
    }

    @Test
    void json_is_charged_for_its_values_and_not_only_for_its_length() {
        String text = "\"" + "x".repeat(2000) + "\"";
        String list = "[" + "1,".repeat(1000) + "]";

        assertThat(JsonSize.heapBytes(Bytes.fromUtf8(list)))
                .isGreaterThan(20 * JsonSize.heapBytes(Bytes.fromUtf8(text)));
    }
}
