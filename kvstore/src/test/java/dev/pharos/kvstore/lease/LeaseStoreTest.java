package dev.pharos.kvstore.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions.Checkpoints;
import dev.pharos.kvstore.lease.LeaseStore.LeaseRenewalResult;
import dev.pharos.kvstore.lease.LeaseStore.StoredLease;
import dev.pharos.kvstore.lease.LeaseStore.TimeToLive;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseStoreTest {
    private final ManualClock clock = new ManualClock();

    private final LeaseStore book = new LeaseStore(LeaseOptions.of(2, Checkpoints.ON), clock, Runnable::run);

    @Test
    void a_ttl_below_the_minimum_is_raised() {
        assertThat(book.grant(1, 1).ttlSeconds()).isEqualTo(2);
        assertThat(book.grant(2, -5).ttlSeconds()).isEqualTo(2);
        assertThat(book.grant(3, 3).ttlSeconds()).isEqualTo(3);
    }

    @Test
    void the_minimum_ttl_is_longer_than_an_election() {
        assertThat(LeaseOptions.minTtlSeconds(10, Duration.ofMillis(100))).isEqualTo(2);
        assertThat(LeaseOptions.minTtlSeconds(10, Duration.ofMillis(200))).isEqualTo(3);
        assertThat(LeaseOptions.minTtlSeconds(5, Duration.ofMillis(10))).isEqualTo(1);
    }

    @Test
    void a_grant_with_a_too_large_ttl_or_a_used_id_is_rejected() {
        rejected(EtcdError.LEASE_TTL_TOO_LARGE, () -> book.grant(7, 9_000_000_001L));
        assertThat(book.grant(7, 9_000_000_000L)).isEqualTo(new StoredLease(7, 9_000_000_000L, 0));
        rejected(EtcdError.LEASE_EXISTS, () -> book.grant(7, 10));
        rejected(EtcdError.LEASE_NOT_FOUND, () -> book.grant(0, 10));
    }

    @Test
    void negative_ids_are_accepted() {
        book.grant(-9, 10);
        assertThat(book.exists(-9)).isTrue();
        assertThat(book.ids()).containsExactly(-9);
    }

    @Test
    void a_revoke_returns_the_attached_keys_in_order() {
        book.grant(1, 10);
        for (String key : List.of("b", "a", "ab", "\u00ff", "c")) {
            book.attach(Bytes.fromUtf8(key), 1);
        }
        book.detach(Bytes.fromUtf8("c"));
        assertThat(book.revoke(1))
                .containsExactly(
                        Bytes.fromUtf8("a"), Bytes.fromUtf8("ab"), Bytes.fromUtf8("b"), Bytes.fromUtf8("\u00ff"));
        assertThat(book.exists(1)).isFalse();
        assertThat(book.leaseOf(Bytes.fromUtf8("a"))).isZero();
        rejected(EtcdError.LEASE_NOT_FOUND, () -> book.revoke(1));
    }

    @Test
    void a_key_is_attached_to_its_last_lease() {
        Bytes key = Bytes.fromUtf8("k");
        book.grant(1, 10);
        book.grant(2, 10);
        book.attach(key, 1);
        book.attach(key, 2);
        assertThat(book.leaseOf(key)).isEqualTo(2);
        assertThat(book.keysOf(1)).isEmpty();
        rejected(EtcdError.LEASE_NOT_FOUND, () -> book.attach(key, 3));
        assertThat(book.leaseOf(key)).isEqualTo(2);
        book.attach(key, 0);
        assertThat(book.leaseOf(key)).isZero();
        assertThat(book.keysOf(2)).isEmpty();
    }

    @Test
    void a_restored_store_contains_exactly_the_stored_leases() {
        book.grant(5, 10);
        book.attach(Bytes.fromUtf8("old"), 5);
        book.restore(List.of(new StoredLease(1, 100, 0), new StoredLease(2, 100, 30), new StoredLease(3, 1, 0)));
        book.attach(Bytes.fromUtf8("k"), 1);
        assertThat(book.exists(5)).isFalse();
        assertThat(book.leaseOf(Bytes.fromUtf8("old"))).isZero();
        assertThat(book.find(2)).contains(new StoredLease(2, 100, 30));
        assertThat(book.find(3)).contains(new StoredLease(3, 2, 0));
        assertThat(book.keysOf(1)).containsExactly(Bytes.fromUtf8("k"));
        assertThat(book.size()).isEqualTo(3);
    }

    @Test
    void replacing_the_content_ends_the_leadership() {
        book.grant(5, 10);
        book.attach(Bytes.fromUtf8("old"), 5);
        book.promote(Duration.ofSeconds(1), 3);
        LeaseStore filled = book.newEmptyStore();
        filled.restore(List.of(new StoredLease(1, 100, 30), new StoredLease(2, 1, 0)));
        filled.attach(Bytes.fromUtf8("k"), 1);
        assertThat(book.ids()).containsExactly(5);
        book.replaceContent(filled);
        assertThat(book.exists(5)).isFalse();
        assertThat(book.leaseOf(Bytes.fromUtf8("old"))).isZero();
        assertThat(book.find(1)).contains(new StoredLease(1, 100, 30));
        assertThat(book.find(2)).contains(new StoredLease(2, 2, 0));
        assertThat(book.keysOf(1)).containsExactly(Bytes.fromUtf8("k"));
        assertThat(book.leadingTerm()).isEmpty();
        book.attach(Bytes.fromUtf8("k"), 2);
        assertThat(book.keysOf(1)).isEmpty();
    }

    /** Renews the first leases of a new leader's, one after the other. Returns how many were still alive. */
    private long comeBack(int leases, int renewed, Duration pause) {
        LongStream.rangeClosed(1, leases).forEach(id -> book.grant(id, 10));
        book.promote(Duration.ZERO, 1);
        long alive = 0;
        for (int id = 1; id <= renewed; id++) {
            clock.advance(pause);
            book.pollExpired(1, leases);
            alive += book.renew(id) instanceof LeaseRenewalResult.Renewed ? 1 : 0;
        }
        return alive;
    }

    @Test
    void a_new_leader_lets_no_lease_expire_while_a_crowd_comes_back() {
        assertThat(comeBack(6001, 6000, Duration.ofMillis(10))).isEqualTo(6000);
        assertThat(book.timeToLive(6001)).contains(new TimeToLive(10, 0));

        clock.advance(Duration.ofSeconds(11));

        assertThat(book.pollExpired(1, 10_000)).contains(6001L);
    }

    @ParameterizedTest
    @CsvSource({"10, 0, 10", "1000, 0, 50", "5000, 0, 60", "1000, 20, 30", "1000, 120, 10"})
    void after_a_restart_a_fleet_has_time_to_return(int leases, int sinceRestart, int seconds) {
        LongStream.rangeClosed(1, leases).forEach(id -> book.grant(id, 10));
        book.promoteAfterRestart(Duration.ZERO, 1, Duration.ofSeconds(sinceRestart));

        clock.advanceSeconds(seconds - 1);
        assertThat(book.pollExpired(1, leases)).isEmpty();

        clock.advanceSeconds(2);
        assertThat(book.pollExpired(1, leases)).hasSize(leases);
    }

    @Test
    void a_few_late_renewals_hold_up_no_expiry() {
        assertThat(comeBack(100, 100, Duration.ofMillis(300))).isEqualTo(33);
    }

    @Test
    void a_few_leases_that_are_always_late_hold_up_no_expiry() {
        book.grant(0xdead, 20);
        LongStream.rangeClosed(1, 100).forEach(id -> book.grant(id, 2));
        LongStream.rangeClosed(101, 5000).forEach(id -> book.grant(id, 1000));
        book.promote(Duration.ZERO, 1);

        for (int round = 0; round < 11; round++) {
            clock.advance(Duration.ofMillis(1900));
            LongStream.rangeClosed(1, 100).forEach(book::renew);
        }

        assertThat(book.pollExpired(1, 1000)).containsExactly(0xdeadL);
    }

    @Test
    void a_crowd_holds_up_expiries_for_three_minutes_at_most() {
        assertThat(comeBack(10_000, 10_000, Duration.ofMillis(20))).isEqualTo(8999);
    }

    @Test
    void a_checkpoint_of_an_unknown_lease_is_ignored() {
        book.grant(1, 1000);
        assertThat(book.checkpoint(1, 400)).contains(new StoredLease(1, 1000, 400));
        assertThat(book.checkpoint(2, 400)).isEmpty();
        assertThat(book.checkpoint(1, 0)).contains(new StoredLease(1, 1000, 0));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void random_operations_have_the_same_result_as_with_maps(long seed) {
        Random random = new Random(seed);
        Map<Long, Long> ttls = new TreeMap<>();
        Map<Bytes, Long> attached = new TreeMap<>();
        for (int step = 0; step < 20_000; step++) {
            // Similar ids and keys share cells of the hash tables, where errors are most likely.
            long id = 1L + random.nextInt(60);
            Bytes key = Bytes.fromUtf8("k" + random.nextInt(200));
            switch (random.nextInt(8)) {
                case 0, 1 -> {
                    if (ttls.putIfAbsent(id, 5 + id) == null) {
                        book.grant(id, 5 + id);
                    }
                }
                case 2 -> {
                    if (ttls.remove(id) != null) {
                        assertThat(book.revoke(id)).isEqualTo(keysOf(attached, id));
                        attached.values().removeIf(owner -> owner == id);
                    }
                }
                case 3 -> {
                    attached.remove(key);
                    book.detach(key);
                }
                default -> {
                    if (ttls.containsKey(id)) {
                        attached.put(key, id);
                        book.attach(key, id);
                    }
                }
            }
            assertThat(book.leaseOf(key)).isEqualTo(attached.getOrDefault(key, 0L));
            assertThat(book.exists(id)).isEqualTo(ttls.containsKey(id));
            assertThat(book.keysOf(id)).isEqualTo(keysOf(attached, id));
        }
        assertThat(book.ids()).containsExactlyInAnyOrder(ttls.keySet().toArray(Long[]::new));
        attached.forEach((key, id) -> assertThat(book.leaseOf(key)).isEqualTo(id));
    }

    private static List<Bytes> keysOf(Map<Bytes, Long> attached, long id) {
        List<Bytes> keys = new ArrayList<>();
        attached.forEach((key, owner) -> {
            if (owner == id) {
                keys.add(key);
            }
        });
        return keys;
    }

    private static void rejected(EtcdError error, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        RequestRejectedException.class,
                        rejectedException ->
                                assertThat(rejectedException.error()).isEqualTo(error));
    }
}
