package dev.pharos.wire.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.internal.FairBudget.Account;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FairBudgetTest {
    private static final int CAPACITY = 1 << 20;
    private static final int STEP = 64;

    private final FairBudget budget = new FairBudget(CAPACITY);

    private static Tenant user(String name) {
        return new Tenant(Tenant.Kind.USER, name);
    }

    /** Returns the part of the capacity that the account got. */
    private static double fill(Account account) {
        long bytes = 0;
        while (account.tryCharge(STEP)) {
            bytes += STEP;
        }
        return (double) bytes / CAPACITY;
    }

    @Test
    void one_tenant_gets_two_thirds_and_one_of_its_connections_two_thirds_of_that() {
        assertThat(fill(budget.open(user("a"), "first"))).isBetween(0.42, 0.44);
        assertThat(budget.open(user("a"), "second").tryCharge(CAPACITY / 10)).isTrue();
        fill(budget.open(user("a")));

        assertThat((double) budget.usedBytes() / CAPACITY).isBetween(0.65, 0.66);
    }

    @Test
    void many_connections_of_a_tenant_get_no_more_than_its_share() {
        for (int connection = 0; connection < 1000; connection++) {
            fill(budget.open(user("greedy"), connection));
        }

        assertThat(budget.open(user("modest"), 0).tryCharge(CAPACITY / 10)).isTrue();
    }

    @Test
    void a_hundred_greedy_tenants_leave_a_little_for_the_next() {
        for (int tenant = 0; tenant < 100; tenant++) {
            fill(budget.open(user("greedy" + tenant)));
        }

        assertThat(fill(budget.open(user("modest")))).isEqualTo(1.0 / 1024);
    }

    @Test
    void anonymous_tenants_together_get_a_sixteenth_until_they_are_known() {
        Account first = budget.open(new Tenant(Tenant.Kind.ANONYMOUS, "first"));
        fill(first);
        for (int address = 0; address < 1000; address++) {
            fill(budget.open(new Tenant(Tenant.Kind.ANONYMOUS, "address" + address)));
        }
        assertThat(budget.usedBytes()).isEqualTo(CAPACITY / 16);

        first.moveTo(user("known"));

        assertThat(budget.usedBytes()).isEqualTo(CAPACITY / 16);
        assertThat(fill(first)).isGreaterThan(0.5);
    }

    @Test
    void an_evicted_account_stays_evicted_when_it_moves() {
        List<String> evicted = new ArrayList<>();
        Account account = budget.open(user("a")).evictableBy(() -> evicted.add("first"));
        account.charge(2L * CAPACITY);
        budget.evictDownTo(CAPACITY);

        account.moveTo(user("b"));
        budget.evictDownTo(CAPACITY);
        account.close();
        budget.open(user("b")).evictableBy(() -> evicted.add("second")).charge(CAPACITY + 1);
        budget.evictDownTo(CAPACITY);

        assertThat(evicted).containsExactly("first", "second");
    }

    @Test
    void closing_an_account_releases_everything_once() {
        Account account = budget.open(user("a"), 1);
        account.charge(2L * CAPACITY);
        assertThat(budget.open(user("b"), 1).isOverdrawn()).isFalse();
        assertThat(budget.open(user("a"), 2).isOverdrawn()).isTrue();

        account.close();
        account.release(CAPACITY);
        account.charge(STEP);

        assertThat(budget.usedBytes()).isZero();
        assertThat(budget.open(user("a"), 2).isOverdrawn()).isFalse();
    }

    @Test
    void a_tenant_overdraws_only_the_parts_of_a_pool_that_it_uses() {
        FairBudget used = new FairBudget(budget, CAPACITY, 0, tenant -> {});
        FairBudget unused = new FairBudget(budget, CAPACITY, 0, tenant -> {});
        used.open(user("greedy")).charge(CAPACITY);
        used.open(user("modest")).charge(STEP);

        assertThat(used.isOverdrawnBy(user("greedy"))).isTrue();
        assertThat(used.isOverdrawnBy(user("modest"))).isFalse();
        assertThat(unused.isOverdrawnBy(user("greedy"))).isFalse();
    }

    @Test
    void concurrent_accounts_leave_nothing_behind() throws InterruptedException {
        FairBudget part = new FairBudget(budget, CAPACITY, 0, tenant -> {});
        AtomicInteger uncounted = new AtomicInteger();
        List<Thread> threads = Stream.generate(() -> new Thread(() -> {
                    for (int i = 0; i < 50_000; i++) {
                        try (Account account = part.open(user("a"), i % 2).evictableBy(() -> {})) {
                            account.charge(STEP);
                            account.moveTo(user("b"));
                            account.charge(STEP);
                            uncounted.addAndGet(account.tenantBytes() < 2 * STEP ? 1 : 0);
                            budget.evictDownTo(3 * STEP);
                        }
                    }
                }))
                .limit(4)
                .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }

        assertThat(uncounted).hasValue(0);
        assertThat(budget.usedBytes()).isZero();
        assertThat(fill(part.open(user("b")))).isBetween(0.65, 0.66);
    }

    @Test
    void a_small_charge_does_not_wait_for_the_lock_of_the_budget() {
        synchronized (budget) {
            assertThat(CompletableFuture.supplyAsync(() -> {
                        try (Account account = budget.open(user("a"), 1).evictableBy(() -> {})) {
                            return account.tryCharge(STEP) && !account.isOverdrawn();
                        }
                    }))
                    .succeedsWithin(Duration.ofSeconds(30))
                    .isEqualTo(true);
        }
    }
}
