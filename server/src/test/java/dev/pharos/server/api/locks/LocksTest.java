package dev.pharos.server.api.locks;

import static dev.pharos.server.api.locks.ControlledKvClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import dev.pharos.wire.proto.v3lockpb.LockResponse;
import dev.pharos.wire.proto.v3lockpb.UnlockRequest;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LocksTest {
    private final ControlledKvClient store = new ControlledKvClient();
    private final InMemoryKeyValues pairs = store.pairs();

    @BeforeEach
    void leases() {
        for (long lease = 1; lease <= 40; lease++) {
            pairs.addLease(lease);
        }
        pairs.addLease(0x1a2b);
        pairs.addLease(-255);
    }

    @Test
    void the_key_consists_of_the_name_and_the_lease_id_in_hex() {
        LockResponse held = held(lock("door", 0x1a2b));
        assertThat(held.getKey()).isEqualTo(bytes("door/1a2b"));
        assertThat(held.getHeader()).isEqualTo(pairs.header());
        assertThat(pairs.get("door/1a2b")).hasValueSatisfying(pair -> {
            assertThat(pair.getLease()).isEqualTo(0x1a2b);
            assertThat(pair.getValue().isEmpty()).isTrue();
        });
    }

    @Test
    void an_empty_name_and_a_negative_lease_id_are_accepted() {
        assertThat(held(lock("", -255)).getKey()).isEqualTo(bytes("/-ff"));
    }

    @Test
    void locking_again_with_the_same_lease_succeeds_at_once() {
        held(lock("door", 1));
        long before = pairs.revision();
        assertThat(held(lock("door", 1)).getKey()).isEqualTo(bytes("door/1"));
        assertThat(pairs.revision()).isEqualTo(before);
    }

    @Test
    void without_a_lease_one_with_60_seconds_is_granted() {
        LockResponse held = held(lock("door", 0));
        assertThat(held.getKey()).isEqualTo(bytes("door/6001"));
        assertThat(pairs.ttls()).containsEntry(0x6001L, 60L);
        assertThat(pairs.get("door/6001").orElseThrow().getLease()).isEqualTo(0x6001);
    }

    @Test
    void an_unknown_lease_is_rejected() {
        assertThat(failure(lock("door", 99))).hasMessage(EtcdError.LEASE_NOT_FOUND.message());
    }

    @Test
    void unlock_deletes_the_key_and_accepts_a_missing_one() {
        held(lock("door", 1));
        UnlockRequest request =
                UnlockRequest.newBuilder().setKey(bytes("door/1")).build();
        for (int i = 0; i < 2; i++) {
            var unlocked = LockService.unlock(store, request).toCompletableFuture();
            store.runAll();
            assertThat(unlocked).isCompleted();
            assertThat(unlocked.join().getHeader()).isEqualTo(pairs.header());
        }
        assertThat(pairs.keys()).isEmpty();
    }

    @Test
    void a_later_contender_waits_for_all_earlier_ones() {
        held(lock("door", 1));
        CancellableResult<LockResponse> second = lock("door", 2);
        waits(second);
        CancellableResult<LockResponse> third = lock("door", 3);
        pairs.delete("door/2");
        waits(third);
        pairs.delete("door/1");
        assertThat(failure(second)).hasMessage(EtcdError.LOCK_SESSION_EXPIRED.message());
        LockResponse held = held(third);
        assertThat(held.getHeader().getRevision()).isEqualTo(pairs.revision());
        assertThat(store.openWatches()).isZero();
    }

    @Test
    void any_older_key_with_the_prefix_blocks_the_lock() {
        pairs.put("door/foreign", "x");
        pairs.put("doorstep", "x");
        CancellableResult<LockResponse> lock = lock("door", 1);
        waits(lock);
        pairs.put("door/foreign", "y");
        waits(lock);
        pairs.delete("door/foreign");
        held(lock);
    }

    @Test
    void a_contender_whose_lease_has_expired_fails_when_its_turn_comes() {
        held(lock("door", 1));
        CancellableResult<LockResponse> second = lock("door", 2);
        waits(second);
        pairs.expire(2);
        waits(second);
        pairs.delete("door/1");
        assertThat(failure(second)).hasMessage(EtcdError.LOCK_SESSION_EXPIRED.message());
        assertThat(store.openWatches()).isZero();
        assertThat(pairs.keys()).isEmpty();
    }

    @Test
    void a_recreated_key_does_not_belong_to_the_waiting_contender() {
        held(lock("door", 1));
        CancellableResult<LockResponse> second = lock("door", 2);
        waits(second);
        pairs.delete("door/2");
        pairs.put("door/2", "");
        pairs.delete("door/1");
        assertThat(failure(second)).hasMessage(EtcdError.LOCK_SESSION_EXPIRED.message());
        assertThat(pairs.keys()).containsExactly("door/2");
    }

    @Test
    void an_expired_lease_can_not_acquire_the_lock() {
        held(lock("door", 1));
        CancellableResult<LockResponse> second = lock("door", 2);
        waits(second);
        pairs.expire(1);
        pairs.expire(2);
        assertThat(failure(second)).hasMessage(EtcdError.LOCK_SESSION_EXPIRED.message());
    }

    @Test
    void a_canceled_lock_request_leaves_no_key() {
        held(lock("door", 1));
        CancellableResult<LockResponse> second = lock("door", 2);
        waits(second);
        second.cancel();
        assertThat(failure(second)).hasMessageContaining("context canceled");
        assertThat(pairs.keys()).containsExactly("door/1");
        assertThat(store.openWatches()).isZero();
    }

    @Test
    void a_request_canceled_before_its_first_response_leaves_no_key() {
        CancellableResult<LockResponse> lock = lock("door", 1);
        store.runRequests();
        lock.cancel();
        failure(lock);
        assertThat(pairs.keys()).isEmpty();
    }

    @Test
    void canceling_a_repeated_request_keeps_the_lock() {
        held(lock("door", 1));
        CancellableResult<LockResponse> again = lock("door", 1);
        store.runRequests();
        again.cancel();
        failure(again);
        assertThat(pairs.keys()).containsExactly("door/1");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void a_late_cancellation_does_not_take_the_lock_from_a_repeated_request(boolean isReleased, boolean isCompacted) {
        held(lock("door", 1));
        // The member of this request is paused, and notices nothing but the cancellation.
        CancellableResult<LockResponse> paused = lock("door", 2);
        store.runRequests();
        Runnable resume = store.holdResponses();
        if (isReleased) {
            pairs.delete("door/1");
        }
        if (isCompacted) {
            pairs.compact();
        }
        CancellableResult<LockResponse> repeated = lock("door", 2);
        store.runAll();
        pairs.delete("door/1");
        held(repeated);

        paused.cancel();
        resume.run();
        failure(paused);

        assertThat(pairs.keys()).containsExactly("door/2");
    }

    @Test
    void canceling_a_request_and_its_repetition_leaves_no_key() {
        held(lock("door", 1));
        List<CancellableResult<LockResponse>> requests = List.of(lock("door", 2), lock("door", 2));
        requests.forEach(this::waits);

        requests.forEach(CancellableResult::cancel);
        requests.forEach(this::failure);

        assertThat(pairs.keys()).containsExactly("door/1");
    }

    @Test
    void canceling_after_the_lock_was_acquired_does_nothing() {
        CancellableResult<LockResponse> lock = lock("door", 1);
        held(lock);
        lock.cancel();
        store.runAll();
        assertThat(pairs.keys()).containsExactly("door/1");
    }

    @Test
    void a_failed_wait_fails_the_request() {
        held(lock("door", 1));
        CancellableResult<LockResponse> second = lock("door", 2);
        waits(second);
        store.cancelWatches("etcdserver: permission denied");
        assertThat(CoordinationErrorMapper.toGrpcException(failure(second)).getStatus())
                .extracting(Status::getCode, Status::getDescription)
                .containsExactly(Status.Code.UNKNOWN, "etcdserver: permission denied");
        assertThat(pairs.keys()).containsExactly("door/1");
    }

    @Test
    void a_failed_read_fails_the_request_and_deletes_the_key() {
        held(lock("door", 1));
        CancellableResult<LockResponse> second = lock("door", 2);
        waits(second);
        store.failNext(EtcdError.LEADER_CHANGED.toException());
        pairs.delete("door/1");
        assertThat(failure(second)).hasMessageContaining(EtcdError.LEADER_CHANGED.message());
        assertThat(pairs.keys()).isEmpty();
    }

    /** With any order of events, one contender at a time holds the lock, in the order of their keys. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
    void contenders_acquire_the_lock_one_at_a_time_in_order(long seed) {
        Random random = new Random(seed);
        Map<Long, CancellableResult<LockResponse>> contenders = new LinkedHashMap<>();
        List<Long> handOvers = new ArrayList<>();
        long lease = 0;
        while (lease < 40 || !contenders.isEmpty()) {
            if (lease < 40 && random.nextInt(8) == 0) {
                contenders.put(++lease, lock("door", lease));
            } else if (random.nextInt(60) == 0) {
                long victim = 1L + random.nextInt(40);
                if (random.nextBoolean()) {
                    pairs.expire(victim);
                } else if (contenders.containsKey(victim)) {
                    contenders.get(victim).cancel();
                }
            } else if (random.nextInt(100) == 0) {
                pairs.compact();
            } else if (!store.step(random) || random.nextInt(10) == 0) {
                release(contenders, handOvers);
            }
        }
        assertThat(handOvers).isSorted().hasSizeGreaterThan(1);
        store.runAll();
        assertThat(pairs.keys()).isEmpty();
        assertThat(store.openWatches()).isZero();
    }

    /** Records the create revision of the current holder's key and releases the lock. */
    private void release(Map<Long, CancellableResult<LockResponse>> contenders, List<Long> handOvers) {
        List<Long> holders = new ArrayList<>();
        contenders.entrySet().removeIf(entry -> {
            CompletableFuture<LockResponse> outcome = entry.getValue().outcome().toCompletableFuture();
            String key = "door/" + Long.toHexString(entry.getKey());
            // A holder whose lease has expired since then no longer holds the lock, although its request succeeded.
            if (outcome.isDone()
                    && !outcome.isCompletedExceptionally()
                    && pairs.get(key).isPresent()) {
                holders.add(pairs.get(key).get().getCreateRevision());
                pairs.delete(key);
            }
            return outcome.isDone();
        });
        assertThat(holders).hasSizeLessThanOrEqualTo(1);
        handOvers.addAll(holders);
    }

    private CancellableResult<LockResponse> lock(String name, long lease) {
        return LockService.lock(
                store,
                LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build());
    }

    private LockResponse held(CancellableResult<LockResponse> lock) {
        store.runAll();
        assertThat(lock.outcome().toCompletableFuture()).isCompleted();
        return lock.outcome().toCompletableFuture().join();
    }

    private void waits(CancellableResult<LockResponse> lock) {
        store.runAll();
        assertThat(lock.outcome().toCompletableFuture()).isNotDone();
    }

    private Throwable failure(CancellableResult<LockResponse> lock) {
        store.runAll();
        Throwable failure = lock.outcome()
                .handle((held, reason) -> reason)
                .toCompletableFuture()
                .getNow(null);
        assertThat(failure).isNotNull();
        return failure.getCause() == null ? failure : failure.getCause();
    }
}
