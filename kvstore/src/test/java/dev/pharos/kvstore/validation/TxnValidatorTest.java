package dev.pharos.kvstore.validation;

import static dev.pharos.kvstore.validation.TestRequests.OPEN_END;
import static dev.pharos.kvstore.validation.TestRequests.absent;
import static dev.pharos.kvstore.validation.TestRequests.delete;
import static dev.pharos.kvstore.validation.TestRequests.either;
import static dev.pharos.kvstore.validation.TestRequests.op;
import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.kvstore.validation.TestRequests.range;
import static dev.pharos.kvstore.validation.TestRequests.txn;
import static dev.pharos.kvstore.validation.TestRequests.when;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class TxnValidatorTest {
    private static final int MAX = 8;

    @Test
    void a_branch_cannot_put_a_key_twice() {
        assertThat(check(txn(op(put("a", "1")), op(put("a", "2"))))).contains(EtcdError.DUPLICATE_KEY);
        assertThat(check(either(List.of(op(put("a", "1"))), List.of(op(put("a", "2"))))))
                .isEmpty();
    }

    @Test
    void a_branch_cannot_put_and_delete_the_same_key() {
        assertThat(check(txn(op(put("b", "1")), op(delete("a", "c"))))).contains(EtcdError.DUPLICATE_KEY);
        assertThat(check(txn(op(delete("a", "c")), op(put("b", "1"))))).contains(EtcdError.DUPLICATE_KEY);
        assertThat(check(txn(op(delete("b")), op(put("b", "1"))))).contains(EtcdError.DUPLICATE_KEY);
        assertThat(check(txn(op(delete("a", "c")), op(put("c", "1"))))).isEmpty();
    }

    @Test
    void both_branches_of_a_nested_transaction_are_checked() {
        TxnRequest both = either(List.of(op(put("a", "1"))), List.of(op(put("a", "2")), op(put("b", "2"))));

        assertThat(check(txn(op(both)))).isEmpty();
        assertThat(check(txn(op(both), op(put("b", "3"))))).contains(EtcdError.DUPLICATE_KEY);
        assertThat(check(txn(op(both), op(delete("a"))))).contains(EtcdError.DUPLICATE_KEY);
        assertThat(check(txn(op(both), op(both)))).contains(EtcdError.DUPLICATE_KEY);
    }

    @Test
    void open_ended_and_empty_deletes_are_ignored() {
        assertThat(check(txn(op(put("c", "1")), op(delete("b", OPEN_END))))).isEmpty();
        assertThat(check(txn(op(put("c", "1")), op(delete("d", "b"))))).isEmpty();
    }

    @Test
    void a_nested_transaction_can_delete_what_an_earlier_one_puts() {
        RequestOp putting = op(txn(op(put("a", "1"))));
        RequestOp deleting = op(txn(op(delete("a"))));

        assertThat(check(txn(putting, deleting))).isEmpty();
        assertThat(check(txn(deleting, putting))).contains(EtcdError.DUPLICATE_KEY);
        assertThat(check(txn(putting, putting))).contains(EtcdError.DUPLICATE_KEY);
    }

    @Test
    void random_transactions_have_the_same_result_as_the_model() {
        Random random = new Random(48);
        int rejected = 0;
        for (int i = 0; i < 20_000; i++) {
            TxnRequest request = TxnRequest.newBuilder()
                    .addAllSuccess(branch(random, 3))
                    .addAllFailure(branch(random, 2))
                    .build();
            boolean expected = DuplicateModel.isRejected(request);
            rejected += expected ? 1 : 0;

            assertThat(check(request, 1_000).isPresent()).as("%s", request).isEqualTo(expected);
        }
        assertThat(rejected).isBetween(2_000, 18_000);
    }

    private static List<RequestOp> branch(Random random, int depth) {
        List<RequestOp> branch = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            String key = key(random);
            switch (random.nextInt(depth > 0 ? 5 : 3)) {
                case 0 -> branch.add(op(put(key, "")));
                case 1 -> branch.add(op(delete(key)));
                case 2 -> branch.add(op(delete(key, random.nextInt(4) == 0 ? OPEN_END : key(random))));
                default ->
                    branch.add(op(either(
                            branch(random, depth - 1), random.nextBoolean() ? branch(random, depth - 1) : List.of())));
            }
        }
        return branch;
    }

    private static String key(Random random) {
        return String.valueOf((char) ('a' + random.nextInt(9)));
    }

    @Test
    void the_largest_list_is_limited() {
        List<RequestOp> many = Collections.nCopies(MAX, op(range("a")));

        assertThat(check(either(many, many))).isEmpty();
        assertThat(check(either(Collections.nCopies(MAX + 1, op(range("a"))), List.of())))
                .contains(EtcdError.TOO_MANY_OPERATIONS);
        assertThat(check(either(List.of(), Collections.nCopies(MAX + 1, op(range("a"))))))
                .contains(EtcdError.TOO_MANY_OPERATIONS);
        assertThat(check(TxnRequest.newBuilder()
                        .addAllCompare(Collections.nCopies(MAX + 1, absent("a")))
                        .build()))
                .contains(EtcdError.TOO_MANY_OPERATIONS);
    }

    @Test
    void each_level_reduces_the_limit_of_the_next_one() {
        List<RequestOp> five = new ArrayList<>(Collections.nCopies(4, op(range("a"))));
        five.add(op(either(Collections.nCopies(MAX - 5, op(range("b"))), List.of())));

        assertThat(check(either(five, List.of()))).isEmpty();
        five.set(4, op(either(Collections.nCopies(MAX - 4, op(range("b"))), List.of())));
        assertThat(check(either(five, List.of()))).contains(EtcdError.TOO_MANY_OPERATIONS);
    }

    @Test
    void missing_keys_and_operations_are_rejected() {
        assertThat(check(txn(op(put("", "1"))))).contains(EtcdError.EMPTY_KEY);
        assertThat(check(txn(op(txn(op(delete("", "b"))))))).contains(EtcdError.EMPTY_KEY);
        assertThat(check(either(List.of(), List.of(op(range("", OPEN_END)))))).contains(EtcdError.EMPTY_KEY);
        assertThat(check(when(absent(""), txn(op(range("a")))))).contains(EtcdError.EMPTY_KEY);
        assertThat(check(txn(RequestOp.getDefaultInstance()))).contains(EtcdError.KEY_NOT_FOUND);
    }

    @Test
    void invalid_operations_are_reported_before_duplicates() {
        assertThat(check(txn(op(put("a", "1")), op(put("a", "2")), op(put("", "3")))))
                .contains(EtcdError.EMPTY_KEY);
    }

    @Test
    void a_transaction_with_only_ranges_is_read_only() {
        assertThat(!Rpc.TXN.writes(txn())).isTrue();
        assertThat(!Rpc.TXN.writes(either(List.of(op(range("a"))), List.of(op(range("b"))))))
                .isTrue();
        assertThat(!Rpc.TXN.writes(either(List.of(op(range("a"))), List.of(op(delete("b"))))))
                .isFalse();
        assertThat(Rpc.TXN.writes(txn(op(txn(op(range("a"))))))).isFalse();
        assertThat(Rpc.TXN.writes(txn(op(txn(op(put("a", ""))))))).isTrue();
    }

    @Test
    void a_transaction_is_serializable_if_all_its_ranges_are() {
        RequestOp stale = op(range("a").toBuilder().setSerializable(true).build());

        assertThat(TxnValidator.isSerializable(txn())).isTrue();
        assertThat(TxnValidator.isSerializable(either(List.of(stale), List.of(stale))))
                .isTrue();
        assertThat(TxnValidator.isSerializable(either(List.of(stale), List.of(op(range("b"))))))
                .isFalse();
    }

    @Test
    void puts_are_found_in_nested_transactions() {
        assertThat(TxnValidator.hasPut(txn(op(delete("a")), op(range("b"))))).isFalse();
        assertThat(TxnValidator.hasPut(either(List.of(), List.of(op(txn(op(txn(op(put("a", "1"))))))))))
                .isTrue();
    }

    @Test
    @Timeout(60)
    void deeply_nested_transactions_are_checked_quickly() {
        TxnRequest nested = tree(15, new AtomicInteger());
        for (int level = 0; level < 400; level++) {
            nested = either(List.of(), List.of(op(nested)));
        }
        for (int i = 0; i < 5; i++) {
            assertThat(check(nested, 1_000)).isEmpty();
        }
    }

    private static TxnRequest tree(int depth, AtomicInteger key) {
        return depth == 0
                ? txn(op(delete(Integer.toString(key.getAndIncrement()))))
                : txn(op(tree(depth - 1, key)), op(tree(depth - 1, key)));
    }

    private static Optional<EtcdError> check(TxnRequest request) {
        return check(request, MAX);
    }

    private static Optional<EtcdError> check(TxnRequest request, int max) {
        try {
            TxnValidator.validateOperations(request, max);
            TxnValidator.validateKeys(request);
            return Optional.empty();
        } catch (RequestRejectedException rejectedException) {
            return Optional.of(rejectedException.error());
        }
    }
}
